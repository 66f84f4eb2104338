package dev.odradek.broker.net.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/// Gives a channel the buffers to read into: the one in which a frame is being assembled, so that
/// the kernel's copy is the only one, or a fresh one of about the size that the connection's reads
/// usually have. A connection that is silent has none. Fresh buffers are small while memory is
/// short, because a connection keeps its last one while it waits.
public final class FrameBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int BYTES_MIN = 512;
    private static final int BYTES_MAX = 64 * 1024;
    private static final int BYTES_INITIAL = 2 * 1024;

    /// Netty's default. Plaintext needs one read, which goes straight into the frame.
    private static final int ENCRYPTED_READS_PER_TURN = 16;

    private final FrameAssembler assembler;
    private final boolean isEncrypted;

    /// @param isEncrypted whether TLS comes between the socket and `assembler`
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

        /// Doubles after a read that filled its buffer, halves after two that could have done with
        /// half of it.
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
