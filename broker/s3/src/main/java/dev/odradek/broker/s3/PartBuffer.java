package dev.odradek.broker.s3;

import dev.odradek.broker.tier.bucket.BulkInputStream;
import dev.odradek.broker.tier.bucket.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Holds one part of a stream outside the heap. It grows in blocks, so a small object takes little
/// memory. Confined to the thread that creates it.
final class PartBuffer implements ObjectStore.Content, AutoCloseable {
    private static final int BLOCK_BYTES = BulkInputStream.BLOCK_BYTES;

    private final int capacityBytes;
    private final Arena arena = Arena.ofConfined();
    private final List<ByteBuffer> blocks = new ArrayList<>();
    private int sizeBytes;

    PartBuffer(int capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    /// Replaces the content with the next bytes of `in`, and returns whether the buffer is full.
    boolean fill(InputStream in) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        sizeBytes = 0;
        for (int index = 0; sizeBytes < capacityBytes; index++) {
            int wanted = Math.min(BLOCK_BYTES, capacityBytes - sizeBytes);
            int count = in.readNBytes(block, 0, wanted);
            if (index == blocks.size()) {
                blocks.add(arena.allocate(BLOCK_BYTES).asByteBuffer());
            }
            blocks.get(index).put(0, block, 0, count);
            sizeBytes += count;
            if (count < wanted) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public InputStream open(long position, long rangeBytes) {
        int end = (int) (position + rangeBytes);
        return new BulkInputStream() {
            private int next = (int) position;

            @Override
            protected int readSome(byte[] target, int at, int lengthBytes) {
                if (next == end) {
                    return -1;
                }
                int offset = next % BLOCK_BYTES;
                int count = Math.min(Math.min(lengthBytes, end - next), BLOCK_BYTES - offset);
                blocks.get(next / BLOCK_BYTES).get(offset, target, at, count);
                next += count;
                return count;
            }
        };
    }

    @Override
    public void close() {
        arena.close();
    }
}
