package dev.odradek.broker.net.response;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.PooledRecords;
import io.netty.buffer.ByteBuf;

/// Hands out [PooledRecords] in chunks, in order, as slices of their buffers.
@OwnedBy("the connection's event loop")
final class PooledSender {
    private final PooledRecords records;
    private int remainingBytes;
    private int buffer;
    private int sentOfBuffer;

    /// @param records released by the caller
    PooledSender(PooledRecords records) {
        this.records = records;
        this.remainingBytes = records.sizeBytes();
    }

    /// Returns the number of bytes that have not been handed out yet.
    int remainingBytes() {
        return remainingBytes;
    }

    /// Returns the next chunk, which holds its own reference to the memory.
    ///
    /// @param bytesMax at least 1
    ByteBuf next(int bytesMax) {
        ByteBuf source = records.buffers().get(buffer);
        int bytes = Math.min(bytesMax, source.readableBytes() - sentOfBuffer);
        ByteBuf chunk = source.retainedSlice(source.readerIndex() + sentOfBuffer, bytes);
        remainingBytes -= bytes;
        sentOfBuffer += bytes;
        if (sentOfBuffer == source.readableBytes()) {
            buffer++;
            sentOfBuffer = 0;
        }
        return chunk;
    }
}
