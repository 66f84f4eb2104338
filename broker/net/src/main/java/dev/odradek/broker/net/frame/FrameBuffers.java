package dev.odradek.broker.net.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/// Allocates the receive buffers of a channel. It returns the buffer of the frame that is being
/// assembled, so that the kernel's copy is the only one, or else a new buffer sized for the
/// connection's typical reads. An idle connection holds no buffer. New buffers are small while
/// memory is exhausted, because a waiting connection keeps its last buffer.
public final class FrameBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int BYTES_MIN = 512;
    private static final int BYTES_MAX = 64 * 1024;
    private static final int BYTES_INITIAL = 2 * 1024;

    /// Netty's default. Plaintext needs only one read, which goes directly into the frame.
    private static final int ENCRYPTED_READS_PER_TURN = 16;

    private final FrameAssembler assembler;
    private final boolean isEncrypted;

    /// @param isEncrypted whether a TLS handler sits between the socket and `assembler`
    public FrameBuffers(FrameAssembler assembler, boolean isEncrypted) {
        super(isEncrypted ? ENCRYPTED_READS_PER_TURN : 1);
        this.assembler = assembler;
        this.isEncrypted = isEncrypted;
    }

    @Override
    @SuppressWarnings("deprecation") // the interface still names the deprecated Handle
    public Handle newHandle() {
        return new FreshOrWanting();
    }

    private final class FreshOrWanting extends MaxMessageHandle {
        private int freshBytes = BYTES_INITIAL;
        private boolean fresh;
        private boolean smallBefore;

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            ByteBuf wanting = isEncrypted ? null : assembler.wanting();
            fresh = wanting == null;
            if (fresh && assembler.isMemoryShort()) {
                freshBytes = Math.min(freshBytes, FrameBudget.FREE_BYTES);
            }
            return wanting == null ? allocator.directBuffer(freshBytes) : wanting.retain();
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
                    freshBytes = Math.min(BYTES_MAX, 2 * freshBytes);
                } else if (small && smallBefore) {
                    freshBytes = Math.max(BYTES_MIN, freshBytes / 2);
                }
                smallBefore = small;
            }
            assembler.received(Math.max(0, bytes));
            super.lastBytesRead(bytes);
        }
    }
}
