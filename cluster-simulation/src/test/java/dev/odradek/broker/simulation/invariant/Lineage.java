package dev.odradek.broker.simulation.invariant;

import dev.odradek.log.epoch.LeaderEpochs;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The terms of one partition's leaders, and the records that each took over from the earlier ones.
/// It states what was lost, and leaves it to [Exposure] whether that was permitted.
public final class Lineage {
    private final TreeMap<Integer, Term> terms = new TreeMap<>();
    private long committed;

    /// One leader epoch.
    public static final class Term {
        final int epoch;
        final int leaderId;
        // The epochs of the leader's log from offset 0 on, including those of deleted records.
        private final LeaderEpochs epochs;
        // The lowest committed offset that the election of this leader was permitted to lose.
        private final long mayLoseFrom;
        // As the leader's log reports them, which lacks those of deleted and compacted records.
        LeaderEpochs logEpochs = LeaderEpochs.EMPTY;
        long logStart;
        long localStart;
        long logEnd;

        private Term(int epoch, int leaderId, LeaderEpochs epochs, long mayLoseFrom) {
            this.epoch = epoch;
            this.leaderId = leaderId;
            this.epochs = epochs;
            this.mayLoseFrom = mayLoseFrom;
        }

        /// Returns the offset before which both leaders have the same records.
        long sharedWith(Term other) {
            return equals(other) ? Long.MAX_VALUE : epochs.divergence(other.epochs, 0);
        }

        int epochAt(long offset) {
            return epochs.epochForOffset(offset);
        }

        boolean hasRecord(long offset, int recordEpoch) {
            return offset < logEnd && epochAt(offset) == recordEpoch;
        }

        @Override
        public String toString() {
            return "broker %d with offsets %d to %d in %s"
                    .formatted(leaderId, localStart, logEnd, epochs);
        }
    }

    /// Committed records that the newest leader lacks.
    ///
    /// @param epoch the epoch of that leader; the lost records are older
    public record Loss(long from, long until, int epoch, boolean isPermitted) {
        boolean contains(long offset) {
            return from <= offset && offset < until;
        }
    }

    /// Begins a term, which may already have a successor.
    ///
    /// @param previousEpoch the epoch of the leader's record before `startOffset`, or -1 if unknown
    /// @return the loss that the election has caused, if any
    public @Nullable Loss begin(
            int epoch, int leaderId, long startOffset, int previousEpoch, long mayLoseFrom) {
        Term replaced = newest();
        Map.Entry<Integer, Term> parent =
                terms.floorEntry(previousEpoch < 0 ? epoch : previousEpoch);
        LeaderEpochs inherited = parent == null ? LeaderEpochs.EMPTY : parent.getValue().epochs;
        var term = new Term(epoch, leaderId, inherited.assign(epoch, startOffset), mayLoseFrom);
        terms.put(epoch, term);
        if (replaced == null || replaced.epoch > epoch || term.sharedWith(replaced) >= committed) {
            return null;
        }
        long kept = term.sharedWith(replaced);
        var loss = new Loss(kept, committed, epoch, kept >= mayLoseFrom);
        committed = kept;
        return loss;
    }

    /// Notes the high watermark of a leader.
    ///
    /// @return the loss, if a replaced leader has committed records that the newest one lacks
    public @Nullable Loss commit(Term term, long highWatermark) {
        long kept = term.sharedWith(terms.lastEntry().getValue());
        committed = Math.max(committed, Math.min(kept, highWatermark));
        if (highWatermark <= kept) {
            return null;
        }
        return new Loss(
                kept,
                highWatermark,
                terms.lastKey(),
                terms.tailMap(term.epoch, false).values().stream()
                        .anyMatch(later -> kept >= later.mayLoseFrom));
    }

    /// Returns the offset before which the records of the newest leader are committed.
    public long committed() {
        return committed;
    }

    @Nullable Term term(int epoch) {
        return terms.get(epoch);
    }

    public @Nullable Term newest() {
        return terms.isEmpty() ? null : terms.lastEntry().getValue();
    }

    /// Returns the epoch of the newest leader, or -1 before the first term.
    public int newestEpoch() {
        return terms.isEmpty() ? -1 : terms.lastKey();
    }

    /// Returns the epoch of the newest leader's record at an offset, or -1 before the first term.
    public int epochAt(long offset) {
        return terms.isEmpty() ? -1 : terms.lastEntry().getValue().epochAt(offset);
    }

    /// Whether the newest leader has a record at this offset that a leader since its write lacked.
    public boolean hasReturned(long offset) {
        return terms.tailMap(epochAt(offset), false).values().stream()
                .anyMatch(term -> term.sharedWith(terms.lastEntry().getValue()) <= offset);
    }

    /// Whether a leader's record at this offset was missing on its successor.
    ///
    /// @param changes selects the pairs of leader and successor
    boolean wasDropped(long offset, BiPredicate<Term, Term> changes) {
        Term previous = null;
        for (Term term : terms.values()) {
            if (previous != null
                    && offset < previous.logEnd
                    && offset >= term.sharedWith(previous)
                    && changes.test(previous, term)) {
                return true;
            }
            previous = term;
        }
        return false;
    }
}
