package dev.odradek.broker.request.legacy;

import dev.odradek.log.PooledRecords;
import io.netty.buffer.ByteBuf;
import java.util.List;

/// A message set on the heap, which counts toward the memory of [Conversions] until it is sent.
record ConvertedRecords(ByteBuf messages, Conversions conversions) implements PooledRecords {
    static ConvertedRecords hold(ByteBuf messages, Conversions conversions) {
        var records = new ConvertedRecords(messages, conversions);
        conversions.hold(records.sizeBytes());
        return records;
    }

    @Override
    public int sizeBytes() {
        return messages.readableBytes();
    }

    @Override
    public List<ByteBuf> buffers() {
        return List.of(messages);
    }

    @Override
    public boolean isScarce() {
        return conversions.isScarce();
    }

    @Override
    public void release() {
        conversions.release(sizeBytes());
        messages.release();
    }
}
