package dev.odradek.broker.console.records;

import dev.odradek.broker.console.records.PartitionLeaders.Fetch;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.function.Predicate;

/// Reads a range of one partition's offsets in either direction, and queues the selected records.
/// Every offset is either [#remaining()] or has been passed exactly once, so a later request can
/// continue without gaps or duplicates.
///
/// Kafka can only fetch forward. A backward scan fetches a window of offsets that ends where the
/// previous one began, and adapts the window to the size and density of the records.
final class PartitionScan {
    static final int FETCH_BYTES_MIN = 64 * 1024;
    static final int FETCH_BYTES_MAX = 1024 * 1024;

    private static final int FETCH_GROWTH = 4;
    private static final int WINDOW_GROWTH_MAX = 64;

    /// The part of a fetch that a window is meant to fill. A window that does not fit into one
    /// fetch must be fetched again.
    private static final double WINDOW_FILL = 0.8;

    private final int partition;
    private final boolean isBackward;
    private final FoundRecords found;

    /// The offsets from `from` up to `until` have not been read.
    private long from;

    private long until;
    private long windowOffsets;
    private int fetchBytes;

    /// Unknown before the first fetch.
    private long lastStableOffset = Long.MAX_VALUE;

    private boolean needsRefetch;

    /// @param found receives the records in the order of the scan
    /// @param windowOffsets the size of the first window of a backward scan
    /// @param fetchBytes the size of the first fetch
    PartitionScan(
            int partition,
            OffsetRange range,
            boolean isBackward,
            FoundRecords found,
            long windowOffsets,
            int fetchBytes) {
        this.partition = partition;
        this.from = range.from();
        this.until = range.until();
        this.isBackward = isBackward;
        this.found = found;
        this.windowOffsets = windowOffsets;
        this.fetchBytes = fetchBytes;
    }

    int partition() {
        return partition;
    }

    FoundRecords found() {
        return found;
    }

    long windowOffsets() {
        return windowOffsets;
    }

    /// Whether the next record, if there is one, has yet to be fetched.
    boolean needsFetch() {
        return found.isEmpty() && from < until;
    }

    /// Whether the last fetch only found that its offset is not before the last stable offset.
    boolean needsRefetch() {
        return needsRefetch;
    }

    /// The offsets that have not been read, and those of the records that are still queued.
    OffsetRange remaining() {
        if (found.isEmpty()) {
            return new OffsetRange(from, until);
        }
        OffsetRange next = found.first().offsets();
        return isBackward
                ? new OffsetRange(from, next.until())
                : new OffsetRange(next.from(), until);
    }

    /// Drops the queued records, which count as unread again.
    void unread() {
        OffsetRange remaining = remaining();
        from = remaining.from();
        until = remaining.until();
        found.clear();
    }

    /// Only a `read_committed` fetch lists the aborted transactions, and only a `read_uncommitted`
    /// fetch returns records after the last stable offset.
    Fetch nextFetch() {
        long offset = isBackward ? Math.max(from, until - windowOffsets) : from;
        return new Fetch(partition, offset, fetchBytes, offset < lastStableOffset);
    }

    /// Skips offsets that retention has deleted since the scan began.
    void skipTo(long logStartOffset) {
        from = Math.clamp(logStartOffset, from, until);
    }

    /// Reads the result of [#nextFetch()]. After the deadline, it stops at the end of a batch.
    ///
    /// @return false if the fetch returned nothing
    boolean accept(PartitionData data, BatchReader reader, Deadline deadline) {
        Fetch fetch = nextFetch();
        if (data.lastStableOffset() >= 0) {
            lastStableOffset = data.lastStableOffset();
        }
        var batches = new BrowsedBatches(data, fetch.offset(), fetch.isCommitted());
        needsRefetch =
                batches.count() == 0 && fetch.isCommitted() && fetch.offset() >= lastStableOffset;
        if (needsRefetch) {
            return true;
        }
        fetchBytes = Math.min(FETCH_BYTES_MAX, fetchBytes * FETCH_GROWTH);
        if (batches.count() == 0) {
            return false;
        }
        if (isBackward) {
            readBackward(batches, fetch.offset(), reader, deadline);
        } else {
            readForward(batches, reader, deadline);
        }
        return true;
    }

    private void readForward(BrowsedBatches batches, BatchReader reader, Deadline deadline) {
        Predicate<ScannedRecord> keep =
                record -> {
                    found.add(record);
                    from = record.offsets().until();
                    return !found.isFull();
                };
        for (int i = 0; i < batches.count(); i++) {
            long end = Math.clamp(batches.endOffset(i), from, until);
            String damage = reader.read(partition, batches, i, from, end, keep);
            long start = Math.max(from, Math.min(batches.baseOffset(i), end - 1));
            if (damage != null && start < end && batches.baseOffset(i) < until) {
                found.add(
                        reader.damaged(
                                partition, new OffsetRange(start, end), batches.slice(i), damage));
            } else if (found.isFull()) {
                return;
            }
            from = end;
            if (from == until || found.isFull() || deadline.hasPassed()) {
                return;
            }
        }
    }

    private void readBackward(
            BrowsedBatches batches, long fetchOffset, BatchReader reader, Deadline deadline) {
        long fetchedUntil = batches.endOffset(batches.count() - 1);
        if (fetchedUntil < until) {
            long fitting = (long) (WINDOW_FILL * (double) (fetchedUntil - fetchOffset));
            windowOffsets = Math.clamp(fitting, 1, until - fetchedUntil);
            return;
        }
        // A search reads all of the first batch, which it would otherwise decompress again.
        long windowStart =
                reader.selectsAll()
                        ? fetchOffset
                        : Math.clamp(batches.baseOffset(0), from, fetchOffset);
        long windowEnd = until;
        long bytes = 0;
        var newest = new NewestRecords(found.emptyCopy());
        for (int i = batches.count() - 1; i >= 0; i--) {
            long start = i == 0 ? windowStart : batches.endOffset(i - 1);
            if (start < until) {
                // After a gap that compaction has left, the batch may be outside the window.
                bytes += batches.baseOffset(i) < until ? batches.sizeBytes(i) : 0;
                readBackward(batches, i, start, reader, newest);
                if (until > start || found.isFull() || deadline.hasPassed()) {
                    break;
                }
            }
        }
        double growth =
                Math.min(WINDOW_GROWTH_MAX, WINDOW_FILL * fetchBytes / (double) Math.max(1, bytes));
        windowOffsets = Math.max(1, (long) (growth * (double) (windowEnd - until)));
    }

    /// Reads one batch from offset `start` on, and queues its newest records.
    private void readBackward(
            BrowsedBatches batches,
            int index,
            long start,
            BatchReader reader,
            NewestRecords newest) {
        String damage = reader.read(partition, batches, index, start, until, newest);
        long end = Math.min(until, batches.endOffset(index));
        if (damage != null && batches.baseOffset(index) < end) {
            newest.clear();
            var offsets = new OffsetRange(Math.max(from, batches.baseOffset(index)), end);
            found.add(reader.damaged(partition, offsets, batches.slice(index), damage));
            until = Math.min(start, offsets.from());
        } else {
            until = newest.moveTo(found, start);
        }
    }

    /// Keeps as many of the last records of a batch as a queue can hold.
    private static final class NewestRecords implements Predicate<ScannedRecord> {
        private final FoundRecords records;
        private long droppedUntil = -1;

        NewestRecords(FoundRecords records) {
            this.records = records;
        }

        @Override
        public boolean test(ScannedRecord record) {
            while (records.isFull()) {
                droppedUntil = records.removeFirst().offsets().until();
            }
            records.add(record);
            return true;
        }

        /// Moves the records, newest first, and returns the offset from which all were moved.
        long moveTo(FoundRecords target, long start) {
            if (records.isEmpty()) {
                return start;
            }
            long movedFrom = Math.max(start, droppedUntil);
            records.toList().reversed().forEach(target::add);
            clear();
            return movedFrom;
        }

        void clear() {
            records.clear();
            droppedUntil = -1;
        }
    }
}
