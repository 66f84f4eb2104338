package dev.odradek.broker.tier.read;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/// Operations on a sequence of bytes that is spread over a list of buffers.
final class Slices {
    private Slices() {}

    /// Returns a range of the bytes as new slices, each of which holds a reference to its buffer.
    static List<ByteBuf> retain(List<ByteBuf> buffers, int from, int sizeBytes) {
        var slices = new ArrayList<ByteBuf>();
        int skipped = from;
        int missing = sizeBytes;
        for (int i = 0; missing > 0; i++) {
            ByteBuf buffer = buffers.get(i);
            int length = Math.min(buffer.readableBytes() - skipped, missing);
            if (length > 0) {
                slices.add(buffer.retainedSlice(buffer.readerIndex() + skipped, length));
                missing -= length;
            }
            skipped = Math.max(0, skipped - buffer.readableBytes());
        }
        return slices;
    }

    static void release(List<ByteBuf> buffers) {
        buffers.forEach(ByteBuf::release);
    }
}
