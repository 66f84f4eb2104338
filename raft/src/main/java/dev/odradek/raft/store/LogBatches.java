package dev.odradek.raft.store;

import dev.odradek.raft.record.MalformedRecordException;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;

/// Cursor over the batches of the metadata log, committed or not, up to the log end offset.
final class LogBatches {
    private static final int READ_BYTES = 1024 * 1024;

    private final MetadataStore store;
    private final BatchScanner scanner = new BatchScanner();
    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private long nextOffset;

    LogBatches(MetadataStore store, long fromOffset) {
        this.store = store;
        this.nextOffset = fromOffset;
    }

    /// Moves to the next batch; returns false at the end of the log.
    ///
    /// @throws MetadataFileException if the log is corrupt
    boolean next() throws IOException {
        if (nextOffset >= store.log().endOffset()) {
            return false;
        }
        if (!buffer.isReadable() || !nextInBuffer()) {
            buffer = store.log().read(nextOffset, READ_BYTES);
            scanner.over(buffer);
            if (!nextInBuffer()) {
                throw store.corruptLog(nextOffset, "no complete batch at this offset", null);
            }
        }
        return true;
    }

    private boolean nextInBuffer() {
        while (scanner.next()) {
            if (scanner.batch().baseOffset() >= nextOffset) {
                nextOffset = scanner.batch().nextOffset();
                return true;
            }
        }
        return false;
    }

    /// Returns the offset after the current batch.
    long nextOffset() {
        return nextOffset;
    }

    boolean isControl() {
        return scanner.batch().isControl();
    }

    /// Parses the current batch, without the data records that `filter` does not accept.
    ///
    /// @throws MetadataFileException if the batch is corrupt or was written by a newer release
    MetadataBatch read(RecordSerde.Filter filter) {
        try {
            return BatchCodec.read(buffer, scanner.batch().at(), filter);
        } catch (MalformedRecordException e) {
            throw store.corruptLog(scanner.batch().baseOffset(), e.getMessage(), e);
        }
    }
}
