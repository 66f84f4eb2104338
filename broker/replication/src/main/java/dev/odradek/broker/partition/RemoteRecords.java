package dev.odradek.broker.partition;

import dev.odradek.log.PooledRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// Whole batches that were downloaded from remote storage.
public interface RemoteRecords extends PooledRecords {
    /// Returns a view of all batches, which is valid until [#release] and must not be released.
    default ByteBuf view() {
        return Unpooled.wrappedBuffer(buffers().toArray(ByteBuf[]::new));
    }

    /// Returns a part of these records, and releases the rest. This object must not be used or
    /// released afterward.
    RemoteRecords narrow(int skippedBytes, int sizeBytes);
}
