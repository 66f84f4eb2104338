package dev.odradek.broker.coordinator;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.RecordCodec;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/// Replays a partition into a shard. Blocks; runs on a worker thread, which owns the shard while
/// loading.
final class ShardLoader {
    /// The result of a load.
    ///
    /// @param endOffset the log end offset when loading finished
    /// @param unknownRecords the number of records with unknown types, written by a later release
    record LoadResult(long endOffset, long records, long unknownRecords) {}

    /// A generous limit; a batch of group records is at most a few megabytes.
    private static final long MAX_DECOMPRESSED_BYTES = 1L << 30;

    /// The number of records above the high watermark up to which the shard also keeps the state
    /// before them. A high watermark that was lost would otherwise keep the whole log in memory.
    private static final long UNCOMMITTED_RECORDS_MAX = 50_000;

    private final CoordinatorLog log;
    private final ShardCore<?> shard;
    private final RecordCodec codec;
    private final int bufferBytes;
    private final BatchScanner scanner = new BatchScanner();
    private long nextOffset;
    private long uncommittedFrom = Long.MAX_VALUE;
    private long records;
    private long unknownRecords;

    /// @param bufferBytes the number of bytes to read at a time
    ShardLoader(CoordinatorLog log, ShardCore<?> shard, RecordCodec codec, int bufferBytes) {
        this.log = log;
        this.shard = shard;
        this.codec = codec;
        this.bufferBytes = bufferBytes;
    }

    /// @param isCanceled checked between reads; if it returns true, the result is meaningless
    /// @throws IOException if the log cannot be read or an expected batch is missing
    /// @throws RuntimeException if the log contains invalid records
    LoadResult load(BooleanSupplier isCanceled) throws IOException {
        nextOffset = log.logStartOffset();
        long highWatermark = log.highWatermark();
        if (log.logEndOffset() - highWatermark <= UNCOMMITTED_RECORDS_MAX) {
            uncommittedFrom = highWatermark;
        }
        ByteBuf buffer = Unpooled.buffer(Math.min(bufferBytes, 64 * 1024));
        try (var cursor = new RecordCursor(MAX_DECOMPRESSED_BYTES)) {
            while (nextOffset < log.logEndOffset() && !isCanceled.getAsBoolean()) {
                buffer.clear();
                if (log.read(nextOffset, bufferBytes, buffer) == 0) {
                    break;
                }
                replay(buffer, cursor);
            }
        }
        return new LoadResult(log.logEndOffset(), records, unknownRecords);
    }

    private void replay(ByteBuf buffer, RecordCursor cursor) throws IOException {
        long before = nextOffset;
        scanner.over(buffer);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (!batch.isCrcValid() || batch.lastOffset() < nextOffset) {
                throw new IOException(
                        "corrupt record batch at offset "
                                + nextOffset
                                + "; move the leadership to another replica, and replace this one");
            }
            if (batch.magic() < BatchLayout.MAGIC) {
                ByteBuf converted = Unpooled.buffer(batch.sizeBytes());
                LegacyBatches.upConvert(batch, MAX_DECOMPRESSED_BYTES, converted);
                replayBatch(new RecordBatchView().wrap(converted, converted.readerIndex()), cursor);
            } else {
                replayBatch(batch, cursor);
            }
        }
        if (scanner.end() == BatchScanner.End.MALFORMED || nextOffset == before) {
            throw new IOException("missing or corrupt record batch at offset " + nextOffset);
        }
    }

    private void replayBatch(RecordBatchView view, RecordCursor cursor) {
        if (view.lastOffset() >= uncommittedFrom) {
            shard.replayUncommitted(view.nextOffset());
        }
        cursor.open(view);
        while (cursor.next()) {
            if (cursor.offset() < nextOffset) {
                continue;
            }
            if (view.isControl()) {
                replayMarker(view, cursor);
            } else {
                replayRecord(view, cursor);
            }
        }
        nextOffset = Math.max(nextOffset, view.nextOffset());
    }

    private void replayRecord(RecordBatchView view, RecordCursor cursor) {
        ByteBuf key = cursor.key();
        CoordinatorRecord record = key == null ? null : codec.decode(key, cursor.value());
        if (record == null) {
            unknownRecords++;
            return;
        }
        records++;
        shard.replay(cursor.offset(), view.isTransactional() ? view.producerId() : -1, record);
    }

    private void replayMarker(RecordBatchView view, RecordCursor cursor) {
        EndTxnMarker marker = ControlRecords.endTxnMarker(cursor);
        if (marker != null) {
            shard.replayMarker(view.producerId(), marker.committed());
        }
    }
}
