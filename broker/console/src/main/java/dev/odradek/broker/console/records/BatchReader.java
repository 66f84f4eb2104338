package dev.odradek.broker.console.records;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the selected records of fetched batches, and counts the work. Serves one console request.
final class BatchReader {
    /// The maximum size of a record in a compressed batch.
    static final int RECORD_BYTES_MAX = 16 * 1024 * 1024;

    private static final long DECOMPRESSED_BYTES_MAX = 64L * 1024 * 1024;

    /// A scan can only pause between two batches. A small compressed batch can hold millions of
    /// records that are expensive to decode, so the time for one batch has its own limit.
    static final long BATCH_MS_MAX = 20_000;

    private static final int RECORDS_PER_DEADLINE_CHECK = 16;

    private final RecordCursor cursor = new RecordCursor(DECOMPRESSED_BYTES_MAX, RECORD_BYTES_MAX);
    private final RecordSelector selector;
    private final Clock clock;
    private long scannedRecords;
    private long scannedBytes;

    BatchReader(RecordSelector selector, Clock clock) {
        this.selector = selector;
        this.clock = clock;
    }

    boolean selectsAll() {
        return selector.selectsAll();
    }

    long scannedRecords() {
        return scannedRecords;
    }

    /// The size of the batches that were read, as stored.
    long scannedBytes() {
        return scannedBytes;
    }

    /// Passes the selected records of a batch to `found`, in offset order.
    ///
    /// @param from the first offset to read
    /// @param until the offset at which to stop
    /// @param found returns whether to continue
    /// @return why the batch cannot be read, or null if it is intact
    /// @throws ConsoleException if the batch takes too long
    @Nullable String read(
            int partition,
            BrowsedBatches batches,
            int index,
            long from,
            long until,
            Predicate<ScannedRecord> found) {
        if (batches.isWithheld()) {
            return "The leader withholds these damaged records until they are repaired; see its log";
        }
        scannedBytes += batches.sizeBytes(index);
        try {
            RecordBatchView batch = batches.batch(index);
            if (!batch.isCrcValid()) {
                return "The checksum of the batch is %08x, but its bytes have the checksum %08x"
                        .formatted(batch.crc(), batch.computeCrc());
            }
            boolean isLegacy = batch.magic() != BatchLayout.MAGIC;
            // A batch that compaction has emptied may name a codec but have no compressed stream.
            if (batch.isControl() || (!isLegacy && batch.recordCount() == 0)) {
                return null;
            }
            var deadline = new Deadline(clock, BATCH_MS_MAX);
            cursor.open(isLegacy ? upConvert(batch) : batch);
            while (cursor.next() && cursor.offset() < until) {
                if (cursor.offset() >= from) {
                    if (++scannedRecords % RECORDS_PER_DEADLINE_CHECK == 0
                            && deadline.hasPassed()) {
                        throw tooSlow(partition, batch);
                    }
                    RecordContent content = selector.select(cursor);
                    if (content != null
                            && !found.test(current(partition, batches, index, content))) {
                        break;
                    }
                }
            }
            return null;
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException
                | CodecUnavailableException e) {
            return String.valueOf(e.getMessage());
        } finally {
            // An open cursor would keep the whole fetch alive, and a garbage collection that has to
            // copy it pauses the broker's clients.
            cursor.close();
        }
    }

    private static ConsoleException tooSlow(int partition, RecordBatchView batch) {
        return ConsoleException.of(
                ErrorCode.REQUEST_TIMED_OUT,
                "Reading the batch at offset %d of partition %d takes more than %d s; start at offset %d to skip it"
                        .formatted(
                                batch.baseOffset(),
                                partition,
                                BATCH_MS_MAX / 1000,
                                batch.nextOffset()));
    }

    private static RecordBatchView upConvert(RecordBatchView legacy) {
        ByteBuf converted = Unpooled.buffer();
        LegacyBatches.upConvert(legacy, RECORD_BYTES_MAX, converted);
        return new RecordBatchView().wrap(converted, 0);
    }

    private ScannedRecord current(
            int partition, BrowsedBatches batches, int index, RecordContent content) {
        TransactionOutcome outcome = batches.outcome(index);
        RecordBatchView batch = batches.batch(index);
        return new ScannedRecord(
                partition,
                new OffsetRange(cursor.offset(), cursor.offset() + 1),
                cursor.timestamp(),
                new ScannedRecord.Batch(batch.producerId(), outcome, batch.compression()),
                content,
                null);
    }

    /// Returns the entry that stands for a batch that cannot be read.
    ScannedRecord damaged(int partition, OffsetRange offsets, ByteBuf batch, String reason) {
        long timestampMs =
                batch.readableBytes() < BatchLayout.HEADER_BYTES
                        ? -1
                        : batch.getLong(BatchLayout.MAX_TIMESTAMP_AT);
        return new ScannedRecord(
                partition,
                offsets,
                timestampMs,
                ScannedRecord.Batch.DAMAGED,
                selector.raw(batch),
                reason);
    }
}
