package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// Finds the last batch with records in a copy that ends with empty batches.
///
/// A log can only be fetched forward, and may have gaps of any size. So the search reads ever
/// longer ranges of offsets, each before the previous one, until one has records.
final class LastRecordsSearch {
    /// @param end the offset after the batch
    record Found(BatchFingerprint batch, long end) {}

    private static final int FETCHES_MAX = 32;
    private static final int RANGE_GROWTH = 4;

    private final long floor;

    // The range that is being read is [from, until).
    private long from;
    private long until;

    private long offset;
    private int fetches;
    private @Nullable Found found;

    /// Searches the offsets in `[floor, until)`, of which there must be at least one.
    LastRecordsSearch(long floor, long until) {
        this.floor = floor;
        this.until = until;
        this.from = until - 1;
        this.offset = from;
    }

    /// Returns the offset of the next fetch.
    long offset() {
        return offset;
    }

    /// Returns the last batch with records among those that were read, or null.
    @Nullable Found found() {
        return found;
    }

    /// Returns whether the search needs another fetch. It also ends if the target has deleted the
    /// offset meanwhile, or does not return it.
    boolean onFetched(Fetched fetched) {
        if (fetched.firstBatch() == null) {
            return fetched.error() == ErrorCode.NONE && !fetched.isWithheldAgain();
        }
        read(fetched.records());
        if (offset >= until) {
            if (found != null || from == floor) {
                return false;
            }
            long length = until - from;
            until = from;
            from = length > (until - floor) / RANGE_GROWTH ? floor : until - length * RANGE_GROWTH;
            offset = from;
        }
        return ++fetches < FETCHES_MAX;
    }

    private void read(ByteBuf batches) {
        ByteBuf last = null;
        long lastEnd = -1;
        for (var scanner = new BatchScanner().over(batches); offset < until && scanner.next(); ) {
            RecordBatchView batch = scanner.batch();
            if (batch.baseOffset() < until && batch.recordCount() > 0) {
                last = batch.slice();
                lastEnd = batch.nextOffset();
            }
            offset = Math.max(offset, batch.nextOffset());
        }
        if (last != null) {
            found = new Found(BatchFingerprint.of(last, lastEnd), lastEnd);
        }
    }
}
