package dev.odradek.broker.share.deadletter;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.partition.RemoteRecords;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.MessageConfig;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import dev.odradek.wire.record.ValidationRules;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Looks up records in the log of a share-partition by ascending offset, holding one batch in
/// memory at a time. Blocks on the disk, so it must not be used on an event loop.
///
/// Not thread-safe.
final class OriginalRecords implements AutoCloseable {
    private static final RateLimitedLog unreadable =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(OriginalRecords.class));

    /// The value of `cursorOffset` when the current batch has no further readable record.
    private static final long EXHAUSTED = Long.MAX_VALUE;

    private final DeadLetterSource source;
    private final long decompressedBytesMax;
    private final RecordCursor cursor;

    /// The last offset that the most recent read covers.
    private long readUntil = -1;

    private long cursorOffset = EXHAUSTED;

    /// Whether the most recent read returned a batch that could be decoded so far.
    private boolean isIntact;

    private boolean isControl;

    OriginalRecords(DeadLetterSource source) {
        MessageConfig limits = source.partition().log().config().messages();
        this.source = source;
        this.decompressedBytesMax = ValidationRules.decompressedBytesMax(limits.bytesMax());
        this.cursor = new RecordCursor(decompressedBytesMax, limits.recordBytesMax());
    }

    /// Finds the record at `offset`, which must not be lower than in the previous call.
    ///
    /// @return a cursor on the record, valid until the next call; null if the record was deleted or
    ///   compacted, is a control record, or cannot be decoded
    /// @throws NotDownloadedException if the record has yet to arrive from remote storage
    /// @throws IOException also if the batch is damaged, because another replica may have it
    @Nullable RecordCursor find(long offset) throws IOException {
        try {
            if (offset > readUntil) {
                read(offset);
            }
            while (cursorOffset < offset) {
                cursorOffset = cursor.next() ? cursor.offset() : EXHAUSTED;
            }
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException
                | CodecUnavailableException e) {
            isIntact = false;
            cursorOffset = EXHAUSTED;
            unreadable.warn(
                    source.toString(),
                    () ->
                            ("Failed to decode the batch with offset %d of %s: %s. Its dead-letter"
                                            + " records have no copy of the original")
                                    .formatted(offset, source, e.getMessage()));
        }
        return cursorOffset == offset ? cursor : null;
    }

    /// Whether the log shows that an offset is a transaction marker, or was removed by compaction.
    boolean isGap(long offset) throws IOException {
        return find(offset) == null && isIntact;
    }

    /// Whether the log shows that an offset is a transaction marker.
    boolean isMarker(long offset) throws IOException {
        return isGap(offset) && isControl && offset == readUntil;
    }

    private void read(long offset) throws IOException {
        isControl = false;
        isIntact = false;
        cursorOffset = EXHAUSTED;
        readUntil = offset;
        var batches = new BatchScanner().over(copyBatch(offset));
        isIntact = batches.next();
        if (isIntact) {
            open(batches.batch());
        }
    }

    /// Returns the first batch that ends at or after `offset`, or an empty buffer if there is none.
    private ByteBuf copyBatch(long offset) throws IOException {
        // The record was delivered and is therefore committed, even if the high watermark of a new
        // leader has not reached it yet.
        return switch (source.partition()
                .read(log -> log.read(offset, 1, ReadBound.LOG_END, true))) {
            case LogRead.OutOfRange _ -> Unpooled.EMPTY_BUFFER;
            case LogRead.Remote _ -> copyRemoteBatch(offset);
            case LogSlice slice -> {
                try {
                    ByteBuf bytes = Unpooled.buffer(slice.sizeBytes());
                    slice.readInto(bytes);
                    yield bytes;
                } finally {
                    slice.release();
                }
            }
        };
    }

    private ByteBuf copyRemoteBatch(long offset) throws IOException {
        Partition partition = source.partition();
        return switch (partition
                .remote()
                .reader()
                .read(partition, offset, 1, ReadBound.LOG_END, true)) {
            case RemoteRead.Empty _ -> Unpooled.EMPTY_BUFFER;
            case RemoteRead.Local(long next) -> copyBatch(next);
            case RemoteRead.Waiting waiting -> throw new NotDownloadedException(waiting.error());
            case RemoteRead.Found(RemoteRecords records, _) -> {
                try {
                    yield Unpooled.buffer(records.sizeBytes()).writeBytes(records.view());
                } finally {
                    records.release();
                }
            }
        };
    }

    private void open(RecordBatchView batch) throws IOException {
        readUntil = batch.lastOffset();
        if (!batch.isCrcValid()) {
            // The caller retries, which also makes the broker verify and repair the batch.
            throw new IOException(
                    "the batch at offset "
                            + batch.baseOffset()
                            + " has a wrong checksum, and awaits its repair");
        }
        if (batch.magic() != BatchLayout.MAGIC) {
            ByteBuf converted = Unpooled.buffer();
            LegacyBatches.upConvert(batch, decompressedBytesMax, converted);
            cursor.open(new RecordBatchView().wrap(converted, 0));
        } else if (batch.isControl()) {
            isControl = true;
            return;
        } else {
            cursor.open(batch);
        }
        cursorOffset = -1;
    }

    @Override
    public void close() {
        cursor.close();
    }
}
