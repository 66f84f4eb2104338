package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import java.util.ArrayList;
import java.util.List;

/// Selects the records of one fetch that its member acquires, and locks them in [InFlightRecords].
///
/// The selection matches Kafka's, offset for offset. Source: Kafka 4.3.1 SharePartition.
@OwnedBy("its share-partition's monitor")
final class Acquisition {
    /// The minimum for `suspiciousDeliveries`, the delivery count from which a record, or one of
    /// its neighbors, is suspected of making consumers fail. Such records are delivered in smaller
    /// batches.
    private static final int SUSPICIOUS_DELIVERIES_MIN = 2;

    private final InFlightRecords records;
    private final String member;
    private final AcquireLimits limits;
    private final FetchedBatches fetched;
    private final int recordLocksMax;
    private final int deliveriesMax;
    private final int suspiciousDeliveries;
    private final long lockedUntilMs;
    private final List<AcquiredRecords> acquired = new ArrayList<>(1);

    /// The last offset that may be acquired.
    private long until;

    /// The number of records that may still be acquired.
    private int remaining;

    /// @param fetched the batches that were read from the log
    Acquisition(
            InFlightRecords records,
            String member,
            AcquireLimits limits,
            FetchedBatches fetched,
            ShareFetchConfig config,
            long nowMs) {
        this.records = records;
        this.member = member;
        this.limits = limits;
        this.fetched = fetched;
        this.recordLocksMax = config.recordLocksMax();
        this.deliveriesMax = config.deliveryCountLimit();
        this.suspiciousDeliveries = Math.max(SUSPICIOUS_DELIVERIES_MIN, (deliveriesMax + 1) / 2);
        this.lockedUntilMs = nowMs + config.recordLockMs();
    }

    /// Acquires records, which the member holds until their lock expires. May be called only once.
    ///
    /// @param fetchOffset the offset at which the log was read, from
    ///   [InFlightRecords#nextFetchOffset]
    /// @return the acquired records in offset order, possibly empty
    List<AcquiredRecords> acquire(long fetchOffset) {
        if (fetched.isEmpty()
                || limits.recordsMax() <= 0
                || fetched.lastOffset() < records.startOffset()) {
            return List.of();
        }
        until = fetched.lastOffset();
        remaining = Math.min(limits.recordsMax(), recordLocksMax - records.size());
        if (remaining <= 0) {
            if (fetchOffset > records.endOffset()) {
                return List.of();
            }
            // The in-flight limit is reached, but released records can be delivered again.
            remaining = (int) Math.min(limits.recordsMax(), records.endOffset() - fetchOffset + 1);
            until = Math.min(until, records.endOffset());
        }
        records.archiveCompacted(fetchOffset, fetched.firstOffset());
        run();
        return fetched.hasAborted() ? withoutAborted() : acquired;
    }

    /// Processes the in-flight batches that the read covers, then the offsets after them.
    private void run() {
        long from = fetched.firstOffset();
        int index = records.floor(from);
        if (index < 0) {
            from = Math.max(from, records.startOffset());
            index = 0;
        } else if (records.batch(index).lastOffset() >= from) {
            from = records.batch(index).firstOffset();
        } else {
            index++;
        }
        long next = from;
        while (remaining > 0 && index < records.batchCount()) {
            InFlightBatch batch = records.batch(index);
            if (batch.firstOffset() > until) {
                break;
            }
            if (records.hasUnknownGaps() && next < batch.firstOffset()) {
                acquireNew(next, batch.firstOffset() - 1);
                index = records.floor(batch.firstOffset());
                if (remaining <= 0) {
                    break;
                }
            }
            next = batch.lastOffset() + 1;
            acquireAgain(batch);
            index++;
        }
        if (remaining > 0) {
            int last = records.floor(until);
            long begin = last < 0 ? from : Math.max(from, records.batch(last).lastOffset() + 1);
            if (begin <= until) {
                acquireNew(begin, until);
            }
        }
        if (!acquired.isEmpty()) {
            records.advanceUnknownGaps(acquired.getLast().lastOffset() + 1);
        }
    }

    /// Acquires the available records of a batch that is already in flight. Records with many
    /// failed deliveries are delivered on their own.
    private void acquireAgain(InFlightBatch batch) {
        long from = Math.max(batch.firstOffset(), fetched.firstOffset());
        long to = Math.min(batch.lastOffset(), until);
        boolean isSuspicious = maxDeliveryCount(batch, from, to) >= suspiciousDeliveries;
        if (isSuspicious && !acquired.isEmpty()) {
            remaining = 0;
            return;
        }
        int taken = 0;
        int takenMax = limits.isRecordLimit() ? remaining : Integer.MAX_VALUE;
        int suspiciousMax = 0;
        AcquiredRecords last = null;
        for (RecordRange each = batch.ranges();
                each != null && each.firstOffset <= to && taken < takenMax;
                each = each.next) {
            if (!each.isAvailable() || each.lastOffset < from) {
                continue;
            }
            int deliveries = each.deliveryCount;
            boolean isLastDelivery = deliveriesMax > 2 && deliveries == deliveriesMax - 1;
            if (isLastDelivery && taken > 0) {
                break;
            }
            if (suspiciousMax == 0 && deliveries >= suspiciousDeliveries) {
                suspiciousMax =
                        Math.max(1, batch.size() >> (deliveries - suspiciousDeliveries + 1));
            }
            int max = isLastDelivery ? 1 : takenMax - taken;
            if (suspiciousMax > taken) {
                max = Math.min(max, suspiciousMax - taken);
            }
            long first = Math.max(each.firstOffset, from);
            each = each.within(first, Math.min(to, max - 1 + first));
            lock(each);
            taken += each.size();
            if (last != null
                    && last.lastOffset() + 1 == each.firstOffset
                    && last.deliveryCount() == each.deliveryCount) {
                last.lastOffset(each.lastOffset);
            } else {
                last = acquired(each.firstOffset, each.lastOffset, each.deliveryCount);
                acquired.add(last);
            }
            if (isLastDelivery || taken == suspiciousMax) {
                break;
            }
        }
        if (taken > 0) {
            batch.mergeRanges();
            remaining = isSuspicious ? 0 : remaining - taken;
        }
    }

    private int maxDeliveryCount(InFlightBatch batch, long from, long to) {
        int max = 0;
        for (RecordRange each = batch.ranges();
                each != null && each.firstOffset <= to;
                each = each.next) {
            if (each.isAvailable() && each.lastOffset >= from) {
                max = Math.max(max, each.deliveryCount);
            }
        }
        return max;
    }

    private void lock(RecordRange stretch) {
        stretch.state = RecordState.ACQUIRED;
        stretch.deliveryCount++;
        stretch.member = member;
        stretch.lockedUntilMs = lockedUntilMs;
    }

    /// Acquires records for the first time. The range consists of whole log batches, except that
    /// the first and the last may be partial.
    private void acquireNew(long from, long to) {
        long first = records.isEmpty() ? Math.max(from, records.endOffset()) : from;
        if (first > to) {
            return;
        }
        long last = to;
        if (remaining < last - first + 1) {
            last = fetched.endOfBatchWith(first + remaining - 1);
            if (records.hasUnknownGaps()) {
                last = Math.min(last, to);
            }
        }
        int index = records.floor(first) + 1;
        if (limits.isRecordLimit()) {
            RecordRange all = new RecordRange(first, last, RecordState.AVAILABLE, 0);
            records.add(index, new InFlightBatch(all));
            RecordRange taken = all.within(first, Math.min(last, first + remaining - 1));
            lock(taken);
            acquired.add(acquired(taken.firstOffset, taken.lastOffset, 1));
            remaining -= taken.size();
            if (taken.lastOffset < last) {
                records.searchAgainFrom(first);
            }
        } else {
            long begin = first;
            int batchSize = Math.max(1, limits.batchSize());
            if (last - first + 1 > batchSize) {
                for (int i = 0; i < fetched.size() && fetched.firstOffset(i) <= last; i++) {
                    long boundary = fetched.firstOffset(i);
                    if (boundary - begin >= batchSize) {
                        lockNewBatch(index++, begin, boundary - 1);
                        begin = boundary;
                    }
                }
            }
            lockNewBatch(index, begin, last);
            remaining -= (int) (last - first + 1);
        }
        records.extendTo(first, last);
        records.advanceUnknownGaps(acquired.getLast().lastOffset() + 1);
    }

    private void lockNewBatch(int index, long first, long last) {
        RecordRange all = new RecordRange(first, last, RecordState.AVAILABLE, 0);
        lock(all);
        records.add(index, new InFlightBatch(all));
        acquired.add(acquired(first, last, 1));
    }

    /// Archives the acquired records that belong to aborted transactions, and returns the others.
    private List<AcquiredRecords> withoutAborted() {
        var kept = new ArrayList<AcquiredRecords>(acquired.size());
        int next = 0;
        for (AcquiredRecords each : acquired) {
            long from = each.firstOffset();
            while (next < fetched.size() && fetched.lastOffset(next) < from) {
                next++;
            }
            for (int i = next;
                    i < fetched.size() && fetched.firstOffset(i) <= each.lastOffset();
                    i++) {
                if (!fetched.isAborted(i)) {
                    continue;
                }
                long firstAborted = Math.max(from, fetched.firstOffset(i));
                long lastAborted = Math.min(each.lastOffset(), fetched.lastOffset(i));
                records.archiveAborted(firstAborted, lastAborted);
                if (firstAborted > from) {
                    kept.add(acquired(from, firstAborted - 1, each.deliveryCount()));
                }
                from = lastAborted + 1;
            }
            if (from <= each.lastOffset()) {
                kept.add(acquired(from, each.lastOffset(), each.deliveryCount()));
            }
        }
        return kept;
    }

    private static AcquiredRecords acquired(long first, long last, int deliveryCount) {
        return new AcquiredRecords()
                .firstOffset(first)
                .lastOffset(last)
                .deliveryCount((short) deliveryCount);
    }
}
