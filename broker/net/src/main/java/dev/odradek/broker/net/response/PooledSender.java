package dev.odradek.broker.net.response;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.PooledRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/// Hands out [PooledRecords] in chunks, in order.
@OwnedBy("the connection's event loop")
final class PooledSender {
    /// Smaller chunks are copied. A channel limits its unsent bytes, but each slice holds a whole
    /// buffer of the pool, so a client that stops reading could otherwise hold hundreds of them.
    private static final int SLICE_BYTES_MIN = 4 * 1024;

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
    ByteBuf next(ByteBufAllocator allocator, int bytesMax) {
        ByteBuf source = records.buffers().get(buffer);
        int bytes = Math.min(bytesMax, source.readableBytes() - sentOfBuffer);
        int from = source.readerIndex() + sentOfBuffer;
        ByteBuf chunk =
                bytes < SLICE_BYTES_MIN
                        ? allocator.ioBuffer(bytes).writeBytes(source, from, bytes)
                        : source.retainedSlice(from, bytes);
        remainingBytes -= bytes;
        sentOfBuffer += bytes;
        if (sentOfBuffer == source.readableBytes()) {
            buffer++;
            sentOfBuffer = 0;
        }
        return chunk;
    }
}
