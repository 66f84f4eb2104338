package dev.odradek.broker.mirror.compare;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Iterates over the records and transaction markers of a partition in one cluster, holding one
/// fetch response at a time. It stops before each batch, so that the caller can skip the batch
/// without decompressing it. Old message formats appear as the current one. Empty batches and other
/// control batches do not appear.
final class FetchCursor implements AutoCloseable {
    /// The memory limit for decompressing a record, or a whole batch of an old format.
    private static final int DECOMPRESSED_BYTES_MAX = 64 << 20;

    enum State {
        /// The caller must [#fetch] to continue.
        DRAINED,
        /// Before the first record of [#batch].
        AT_BATCH,
        /// At a record or marker of [#batch].
        AT_RECORD,
        ENDED
    }

    private final BatchFetcher fetcher;
    private final TopicPartition partition;
    private final long until;
    private final boolean mayEndInGap;
    private final RecordCursor record = new RecordCursor(Long.MAX_VALUE, DECOMPRESSED_BYTES_MAX);
    private BatchScanner scanner = new BatchScanner();
    private RecordBatchView batch = scanner.batch();
    private @Nullable EndTxnMarker marker;
    private State state;
    private long offset;
    private long fetchedUntil;
    private long logStart;
    private long highWatermark;
    private long spentBytes;

    FetchCursor(
            BatchFetcher fetcher,
            TopicPartition partition,
            long from,
            long until,
            boolean mayEndInGap) {
        this.fetcher = fetcher;
        this.partition = partition;
        this.until = until;
        this.mayEndInGap = mayEndInGap;
        this.offset = from;
        this.state = from < until ? State.DRAINED : State.ENDED;
    }

    CompletableFuture<?> fetch(int bytes) {
        return fetcher.read(partition, offset, bytes, mayEndInGap)
                .thenAccept(chunk -> {
                    int sizeBytes = chunk.batches().readableBytes();
                    spentBytes += Math.max(ReadPlan.FETCH_BYTES_MIN, sizeBytes);
                    logStart = Math.max(logStart, chunk.logStart());
                    highWatermark = Math.max(highWatermark, chunk.highWatermark());
                    fetchedUntil = chunk.next();
                    scanner.over(chunk.batches());
                    findBatch();
                });
    }

    /// Moves to the next record of the batch, or else to the next batch.
    void advance() {
        if (state == State.AT_RECORD) {
            offset++;
        }
        findRecord();
    }

    void skipBatch() {
        offset = Math.max(offset, batch.nextOffset());
        findBatch();
    }

    /// Skips the records before `floor`.
    void skipTo(long floor) {
        if (offset >= floor || state == State.ENDED) {
            return;
        }
        offset = floor;
        if (state == State.DRAINED || batch.nextOffset() <= floor) {
            findBatch();
        } else if (state == State.AT_RECORD) {
            findRecord();
        }
    }

    private void findBatch() {
        record.close();
        while (offset < until && scanner.next()) {
            batch = inCurrentFormat(scanner.batch());
            if (batch.nextOffset() > offset && hasRecordsOrMarker(batch)) {
                moveTo(batch.baseOffset(), State.AT_BATCH);
                return;
            }
        }
        // Release the response, which the views of the scanner refer to.
        scanner = new BatchScanner();
        batch = scanner.batch();
        moveTo(fetchedUntil, State.DRAINED);
    }

    private void findRecord() {
        try {
            if (state == State.AT_BATCH) {
                record.open(batch);
            }
            while (record.next()) {
                marker = batch.isControl() ? ControlRecords.endTxnMarker(record) : null;
                if (record.offset() >= offset && (marker != null || !batch.isControl())) {
                    moveTo(record.offset(), State.AT_RECORD);
                    return;
                }
            }
        } catch (MalformedBatchException
                | MalformedCompressionException
                | OversizedRecordException e) {
            throw undecodable(e);
        }
        findBatch();
    }

    private void moveTo(long next, State reached) {
        offset = Math.min(Math.max(offset, next), until);
        state = offset < until ? reached : State.ENDED;
    }

    private static boolean hasRecordsOrMarker(RecordBatchView batch) {
        return batch.recordCount() > 0 && (!batch.isControl() || producerOf(batch) >= 0);
    }

    private RecordBatchView inCurrentFormat(RecordBatchView stored) {
        if (stored.magic() == BatchLayout.MAGIC) {
            return stored;
        }
        ByteBuf converted = Unpooled.buffer();
        try {
            LegacyBatches.upConvert(stored, DECOMPRESSED_BYTES_MAX, converted);
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException e) {
            throw undecodable(e);
        }
        return new RecordBatchView().wrap(converted, 0);
    }

    private MirrorException undecodable(RuntimeException cause) {
        return new MirrorException(
                "Cannot decode the batch at offset %s on the %s: %s"
                        .formatted(offset, fetcher, cause.getMessage()),
                true);
    }

    private static long producerOf(RecordBatchView batch) {
        return batch.isTransactional() && batch.hasProducerId()
                ? batch.producerId()
                : BatchLayout.NO_PRODUCER_ID;
    }

    State state() {
        return state;
    }

    /// Returns the offset of the current record, or else the lowest that the next one can have.
    long offset() {
        return offset;
    }

    RecordBatchView batch() {
        return batch;
    }

    RecordCursor record() {
        return record;
    }

    /// Returns null if the current record is not a marker.
    @Nullable EndTxnMarker marker() {
        return marker;
    }

    /// Returns the producer ID of the batch's transaction, or -1 if it is not transactional.
    long producer() {
        return producerOf(batch);
    }

    /// Returns the highest log start offset that a response has shown, or 0.
    long logStart() {
        return logStart;
    }

    /// Returns the highest high watermark that a response has shown, or 0.
    long highWatermark() {
        return highWatermark;
    }

    /// Returns the bytes that were read. Each fetch counts as at least [ReadPlan#FETCH_BYTES_MIN],
    /// so that a limit on bytes also limits requests.
    long spentBytes() {
        return spentBytes;
    }

    @Override
    public void close() {
        record.close();
    }
}
