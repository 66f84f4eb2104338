package dev.odradek.broker.net.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/// Allocates the receive buffers of a channel. If a frame is being assembled, its buffer is
/// returned, so that the kernel copies the bytes directly into the frame. Otherwise a new buffer is
/// allocated, sized for the connection's typical reads. An idle connection holds no buffer. New
/// buffers are small while request memory is exhausted, because a connection keeps its last buffer
/// while it waits for memory.
public final class FrameBufferAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int MIN_BYTES = 512;
    private static final int MAX_BYTES = 64 * 1024;
    private static final int INITIAL_BYTES = 2 * 1024;

    /// The maximum number of socket reads per event loop iteration with TLS, which is Netty's
    /// default. Plaintext needs only one read, because it goes directly into the frame's buffer.
    private static final int ENCRYPTED_READS_PER_LOOP = 16;

    private final FrameAssembler assembler;
    private final boolean isEncrypted;

    /// @param isEncrypted whether a TLS handler sits between the socket and `assembler`
    public FrameBufferAllocator(FrameAssembler assembler, boolean isEncrypted) {
        super(isEncrypted ? ENCRYPTED_READS_PER_LOOP : 1);
        this.assembler = assembler;
        this.isEncrypted = isEncrypted;
    }

    @Override
    @SuppressWarnings("deprecation") // the interface still names the deprecated Handle
    public Handle newHandle() {
        return new FrameHandle();
    }

    private final class FrameHandle extends MaxMessageHandle {
        private int freshBytes = INITIAL_BYTES;
        private boolean fresh;
        private boolean wasSmall;

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            ByteBuf partial = isEncrypted ? null : assembler.partialBuffer();
            fresh = partial == null;
            if (fresh && assembler.isMemoryExhausted()) {
                freshBytes = Math.min(freshBytes, FrameBudget.FREE_BYTES);
            }
            return partial == null ? allocator.directBuffer(freshBytes) : partial.retain();
        }

        @Override
        public int guess() {
            return freshBytes;
        }

        /// Doubles the buffer size after a read that filled its buffer, and halves it after two
        /// consecutive reads that used at most half.
        @Override
        public void lastBytesRead(int bytes) {
            if (fresh && bytes > 0) {
                boolean small = bytes <= freshBytes / 2;
                if (bytes == attemptedBytesRead()) {
                    freshBytes = Math.min(MAX_BYTES, 2 * freshBytes);
                } else if (small && wasSmall) {
                    freshBytes = Math.max(MIN_BYTES, freshBytes / 2);
                }
                wasSmall = small;
            }
            assembler.received(Math.max(0, bytes));
            super.lastBytesRead(bytes);
        }
    }
}
