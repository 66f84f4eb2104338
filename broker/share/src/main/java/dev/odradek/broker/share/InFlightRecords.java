package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.wire.message.ReadShareGroupStateResponse.StateBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The window of records that have been delivered to a share group and are not settled yet. A
/// record is settled once it has been accepted or archived and no write of that state is pending.
/// [Acquisition] and [Settlement] change the states of the records in the window.
///
/// ```
///   offsets:  ... 41 | 42 ............. 97 | 98 ...
///             settled |     in flight       | not delivered yet
///                     startOffset           endOffset + 1
/// ```
///
/// Records are grouped in the batches of their first delivery, and each batch is split into offset
/// ranges whose records have the same state. The cost therefore grows with the number of such
/// ranges, not with the number of records.
///
/// Source: Kafka 4.3.1 SharePartition.
@OwnedBy("its share-partition's monitor")
final class InFlightRecords {
    private static final long NONE = -1;

    private final ArrayList<InFlightBatch> batches = new ArrayList<>();
    private long startOffset;

    /// Offset of the last record in flight, or the next fetch offset if none is in flight.
    private long endOffset;

    /// Lower bound of the offsets of available records.
    private long searchFrom;

    /// Number of accepted or archived records from the start offset on.
    private int completed;

    /// The inclusive range in which the gaps between loaded batches have an unknown state: the
    /// previous leader may have delivered those records without persisting their state. [#NONE] if
    /// there are no gaps.
    private long unknownFrom = NONE;

    private long unknownTo = NONE;

    /// Creates an empty window.
    InFlightRecords(long startOffset) {
        this.startOffset = startOffset;
        this.endOffset = startOffset;
        this.searchFrom = startOffset;
    }

    /// Restores the window from the state that the previous leader wrote.
    ///
    /// @throws IllegalArgumentException if batches overlap or precede the start offset
    static InFlightRecords load(long startOffset, List<StateBatch> written) {
        var records = new InFlightRecords(startOffset);
        long next = startOffset;
        for (StateBatch batch : written) {
            if (batch.firstOffset() < next || batch.lastOffset() < batch.firstOffset()) {
                throw new IllegalArgumentException(
                        ("State batch for offsets %d to %d is invalid; expected a range starting"
                                        + " at or after %d")
                                .formatted(batch.firstOffset(), batch.lastOffset(), next));
            }
            if (batch.firstOffset() > next && records.unknownFrom == NONE) {
                records.unknownFrom = next;
            }
            next = batch.lastOffset() + 1;
            var all =
                    new RecordRange(
                            batch.firstOffset(),
                            batch.lastOffset(),
                            RecordState.of(batch.deliveryState()),
                            batch.deliveryCount());
            records.batches.add(new InFlightBatch(all));
            records.completed += all.state.isFinal() ? all.size() : 0;
        }
        if (!written.isEmpty()) {
            records.endOffset = next - 1;
            records.unknownTo = records.unknownFrom == NONE ? NONE : records.endOffset;
            records.advance();
        }
        return records;
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    /// Returns the number of accepted or archived records from the start offset on.
    int completed() {
        return completed;
    }

    /// Returns the number of offsets from the first to the last record in flight, in any state.
    int size() {
        return batches.isEmpty() ? 0 : (int) (endOffset - startOffset + 1);
    }

    int batchCount() {
        return batches.size();
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    InFlightBatch batch(int index) {
        return batches.get(index);
    }

    /// Returns the batches in offset order.
    Iterable<InFlightBatch> inOrder() {
        return batches;
    }

    /// Inserts a newly delivered batch; [#extendTo] must follow.
    void add(int index, InFlightBatch batch) {
        batches.add(index, batch);
    }

    /// Adjusts the window to newly added batches that cover `[first, last]`.
    void extendTo(long first, long last) {
        if (batches.getFirst().firstOffset() == first) {
            startOffset = first;
        }
        endOffset = Math.max(endOffset, last);
    }

    /// @param count the number of records that reached a final state; negative after a rollback
    void addCompleted(int count) {
        completed += count;
    }

    /// Records that offsets from `offset` on may have become available.
    void searchAgainFrom(long offset) {
        searchFrom = Math.min(searchFrom, offset);
    }

    /// Returns the offset of the first record that was released or was never delivered.
    long nextFetchOffset() {
        if (batches.isEmpty()) {
            return endOffset;
        }
        long unknown = hasUnknownGaps() ? unknownFrom : Long.MAX_VALUE;
        for (int i = Math.max(0, floor(Math.min(searchFrom, unknown))); i < batches.size(); i++) {
            InFlightBatch batch = batches.get(i);
            if (batch.firstOffset() > unknown) {
                return unknown;
            }
            if (unknown != Long.MAX_VALUE) {
                unknown = Math.max(unknown, batch.lastOffset() + 1);
            }
            RecordRange available = batch.firstAvailable();
            if (available != null) {
                searchFrom = Math.max(searchFrom, batch.firstOffset());
                return available.firstOffset;
            }
        }
        searchFrom = endOffset + 1;
        return endOffset + 1;
    }

    /// Whether a fetch can acquire anything: the in-flight limit is not reached, or some records
    /// await redelivery.
    boolean canAcquire(ShareFetchConfig config) {
        if (size() < config.recordLocksMax() || nextFetchOffset() <= endOffset) {
            return true;
        }
        // No gap is left in the window.
        unknownFrom = NONE;
        // Advance the start offset here, because no acknowledgement will arrive for records that
        // were archived without a delivery or were settled under the previous leader.
        return advance() && size() < config.recordLocksMax();
    }

    /// Archives the records that compaction has removed between the fetch offset and the first
    /// offset that the read returned.
    void archiveCompacted(long fetchOffset, long foundOffset) {
        if (fetchOffset < foundOffset) {
            completed += archive(fetchOffset, foundOffset - 1, RecordState.AVAILABLE);
            skipUnknownGaps(foundOffset);
        }
    }

    /// Archives the newly acquired records within `[from, to]`, which belong to an aborted
    /// transaction.
    void archiveAborted(long from, long to) {
        completed += archive(from, to, RecordState.ACQUIRED);
    }

    /// Permanently archives the records within `[from, to]` that are in `state`.
    ///
    /// @param state null matches every state
    /// @return the number of archived records
    private int archive(long from, long to, @Nullable RecordState state) {
        int count = 0;
        for (int i = Math.max(0, floor(from)); i < batches.size(); i++) {
            InFlightBatch batch = batches.get(i);
            if (batch.firstOffset() > to) {
                break;
            }
            boolean changed = false;
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if ((state == null || each.state == state)
                        && each.lastOffset >= from
                        && each.firstOffset <= to) {
                    each = each.within(from, to);
                    each.state = RecordState.ARCHIVED;
                    each.isPermanentlyArchived = true;
                    each.cause = null;
                    each.member = RecordRange.NO_MEMBER;
                    each.lockedUntilMs = 0;
                    count += each.size();
                    changed = true;
                }
            }
            if (changed) {
                batch.mergeRanges();
            }
        }
        return count;
    }

    /// Whether gaps between the batches loaded from the share coordinator may still hold records to
    /// deliver. See `unknownFrom`.
    boolean hasUnknownGaps() {
        return unknownFrom != NONE && unknownTo == endOffset;
    }

    /// Stops looking for records before `offset`, because the log no longer has them.
    private void skipUnknownGaps(long offset) {
        if (unknownFrom != NONE) {
            unknownFrom = Math.max(unknownFrom, offset);
        }
    }

    /// Records that the gaps before `offset` have been delivered.
    void advanceUnknownGaps(long offset) {
        if (unknownFrom != NONE) {
            unknownFrom = hasUnknownGaps() && offset <= unknownTo ? offset : NONE;
        }
    }

    /// Returns the time at which the next lock expires, or [Long#MAX_VALUE] if nothing is acquired.
    long nextExpiryMs() {
        long next = Long.MAX_VALUE;
        for (InFlightBatch batch : batches) {
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if (each.state == RecordState.ACQUIRED) {
                    next = Math.min(next, each.lockedUntilMs);
                }
            }
        }
        return next;
    }

    /// Advances the start offset past the settled records at the front.
    ///
    /// @return whether the start offset advanced
    boolean advance() {
        int settled = 0;
        long from = startOffset;
        for (InFlightBatch batch : batches) {
            if (hasUnknownGaps() && batch.lastOffset() >= unknownFrom) {
                break;
            }
            long until = batch.settledUntil();
            long settledCount = until - Math.max(batch.firstOffset(), startOffset) + 1;
            if (settledCount > 0) {
                completed -= (int) settledCount;
                from = until + 1;
            }
            if (until < batch.lastOffset()) {
                break;
            }
            settled++;
        }
        if (settled > 0) {
            batches.subList(0, settled).clear();
            if (batches.isEmpty()) {
                from = Math.max(from, endOffset + 1);
                endOffset = from;
            } else {
                // The log has no records in the gap between two batches, unless that gap dates from
                // the previous leader (see hasUnknownGaps).
                long next = batches.getFirst().firstOffset();
                from = Math.max(from, hasUnknownGaps() ? Math.min(unknownFrom, next) : next);
            }
        }
        boolean moved = from > startOffset;
        startOffset = Math.max(startOffset, from);
        return moved;
    }

    /// Drops the records that were deleted from the start of the log.
    ///
    /// @return false if the group is already past them
    boolean onLogStart(long logStartOffset) {
        if (logStartOffset <= startOffset) {
            return false;
        }
        for (InFlightBatch batch : batches) {
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                long first = Math.max(each.firstOffset, startOffset);
                long last = Math.min(each.lastOffset, logStartOffset - 1);
                if (each.state.isFinal() && first <= last) {
                    completed -= (int) (last - first + 1);
                }
            }
        }
        batches.removeIf(batch -> batch.lastOffset() < logStartOffset);
        archive(startOffset, logStartOffset - 1, null);
        skipUnknownGaps(logStartOffset);
        startOffset = logStartOffset;
        if (batches.isEmpty() || endOffset < startOffset) {
            endOffset = startOffset;
        }
        return true;
    }

    /// Returns the index of the last batch that starts at or before `offset`, or -1 if all start
    /// later.
    int floor(long offset) {
        int low = 0;
        int high = batches.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (batches.get(middle).firstOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    @Override
    public String toString() {
        return "in flight from %d to %d: %s".formatted(startOffset, endOffset, batches);
    }
}
