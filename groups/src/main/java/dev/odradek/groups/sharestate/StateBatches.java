package dev.odradek.groups.sharestate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.PriorityQueue;

/// Merges the state batches of a share partition into a list of non-overlapping batches.
final class StateBatches {
    /// The start offset of an update that leaves the start offset unchanged.
    static final long SAME_START_OFFSET = -1;

    private StateBatches() {}

    /// Overlays newer batches on the known ones.
    ///
    /// A sweep in offset order splits batches until none overlap. Adjacent batches with the same
    /// delivery state and count are merged. Source of the results: Kafka 4.4.0
    /// PersisterStateBatchCombiner.
    ///
    /// @param startOffset offsets below this are dropped; [#SAME_START_OFFSET] drops none
    /// @return the batches in offset order
    static List<StateBatch> combine(
            Collection<StateBatch> known, Collection<StateBatch> newer, long startOffset) {
        var queue = new SweepQueue(known.size() + newer.size());
        queue.addAll(known, startOffset);
        queue.addAll(newer, startOffset);
        queue.sort();
        var combined = new ArrayList<StateBatch>(known.size() + newer.size());
        StateBatch current = null;
        while (!queue.isEmpty()) {
            StateBatch next = queue.take();
            if (current == null) {
                current = next;
                continue;
            }
            boolean overlap = next.firstOffset() <= current.lastOffset();
            boolean touch = overlap || next.firstOffset() == current.lastOffset() + 1;
            if (touch && next.hasSameDelivery(current)) {
                current =
                        current.withRange(
                                current.firstOffset(),
                                Math.max(current.lastOffset(), next.lastOffset()));
            } else if (overlap) {
                queue.overlay(current, next);
                current = null;
            } else {
                append(combined, current);
                current = next;
            }
        }
        if (current != null) {
            append(combined, current);
        }
        return combined;
    }

    /// Appends a batch, or extends the last one if the batch continues it.
    private static void append(List<StateBatch> combined, StateBatch batch) {
        StateBatch last = combined.isEmpty() ? null : combined.getLast();
        if (last != null
                && last.lastOffset() + 1 == batch.firstOffset()
                && last.hasSameDelivery(batch)) {
            combined.set(
                    combined.size() - 1, last.withRange(last.firstOffset(), batch.lastOffset()));
        } else {
            combined.add(batch);
        }
    }

    /// Returns `newer` plus corrective batches that keep acknowledged, archiving and archived
    /// records from becoming available.
    ///
    /// They are needed because [#combine] lets the higher delivery count win. If the partition
    /// leader reloaded the state between releasing a record and accepting it, the release can have
    /// the higher count and would make the record available again. The corrective batches are
    /// written to the log, so Kafka replays the log to the same state.
    ///
    /// @param known non-overlapping batches in offset order
    static List<StateBatch> keepSettled(List<StateBatch> known, List<StateBatch> newer) {
        var all = new ArrayList<>(newer);
        for (StateBatch batch : newer) {
            for (int i = firstReaching(known, batch.firstOffset());
                    i < known.size() && known.get(i).firstOffset() <= batch.lastOffset();
                    i++) {
                StateBatch stored = known.get(i);
                StateBatch settled = stored.isSettled() ? stored : batch;
                StateBatch other = stored.isSettled() ? batch : stored;
                if (settled.isSettled()
                        && !other.isSettled()
                        && other.compareDelivery(settled) > 0) {
                    all.add(
                            new StateBatch(
                                    Math.max(stored.firstOffset(), batch.firstOffset()),
                                    Math.min(stored.lastOffset(), batch.lastOffset()),
                                    settled.deliveryState(),
                                    other.deliveryCount()));
                }
            }
        }
        return all;
    }

    /// Returns the index of the first batch that ends at or after `offset`, or the size of the
    /// list.
    private static int firstReaching(List<StateBatch> sorted, long offset) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).lastOffset() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// The batches that the sweep has yet to visit. The input is sorted once; only the pieces of
    /// split batches go through the priority queue.
    private static final class SweepQueue {
        private final List<StateBatch> sorted;
        private final PriorityQueue<StateBatch> fragments = new PriorityQueue<>();
        private int next;

        SweepQueue(int capacity) {
            sorted = new ArrayList<>(capacity);
        }

        void addAll(Collection<StateBatch> batches, long startOffset) {
            for (StateBatch batch : batches) {
                if (batch.isEmpty()) {
                    continue;
                }
                if (startOffset == SAME_START_OFFSET || batch.firstOffset() >= startOffset) {
                    sorted.add(batch);
                } else if (batch.lastOffset() >= startOffset) {
                    sorted.add(batch.withRange(startOffset, batch.lastOffset()));
                }
            }
        }

        void sort() {
            sorted.sort(null);
        }

        boolean isEmpty() {
            return next == sorted.size() && fragments.isEmpty();
        }

        StateBatch take() {
            StateBatch other = fragments.peek();
            if (other == null || (next < sorted.size() && sorted.get(next).compareTo(other) <= 0)) {
                return sorted.get(next++);
            }
            return fragments.remove();
        }

        /// Adds two overlapping batches as non-overlapping pieces. Where they overlap, the greater
        /// batch according to [StateBatch#compareDelivery] wins.
        void overlay(StateBatch one, StateBatch other) {
            boolean oneWins = one.compareDelivery(other) > 0;
            StateBatch whole = oneWins ? one : other;
            StateBatch rest = oneWins ? other : one;
            fragments.add(whole);
            if (rest.firstOffset() < whole.firstOffset()) {
                fragments.add(rest.withRange(rest.firstOffset(), whole.firstOffset() - 1));
            }
            if (rest.lastOffset() > whole.lastOffset()) {
                fragments.add(rest.withRange(whole.lastOffset() + 1, rest.lastOffset()));
            }
        }
    }
}
