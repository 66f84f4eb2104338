package dev.odradek.broker.net.frame;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.function.Consumer;

/// Drives a [FrameAssembler] without a socket, for the benchmarks. It is in this package because
/// the assembler's API is not needed elsewhere.
public final class FrameCutter implements AutoCloseable {
    private static final int FRESH_BYTES = 64 * 1024;
    private static final int FRAME_BYTES_MAX = 100 * 1024 * 1024;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FrameAssembler assembler;
    private final ChannelHandlerContext context;

    /// @param onFrame receives each frame without its size prefix; the buffer is valid only during
    ///   the call
    public FrameCutter(Consumer<ByteBuf> onFrame) {
        var clock = Clock.system();
        var budget = new FrameBudget(Long.MAX_VALUE);
        var gate = new ChannelReadGate(channel, clock, _ -> {});
        var sink =
                new FrameSink() {
                    @Override
                    public void onFrame(ByteBuf frame, long receivedNanos) {
                        onFrame.accept(frame);
                        frame.release();
                    }

                    @Override
                    public void onFatalError(CloseReason reason, String detail) {
                        throw new IllegalStateException(detail);
                    }
                };
        assembler =
                new FrameAssembler(
                        clock,
                        budget.share(FrameClass.Origin.CLIENTS, () -> {}),
                        gate,
                        sink,
                        FRAME_BYTES_MAX,
                        FrameAssembler.MAX_PREALLOCATED_BYTES);
        channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
        channel.pipeline().addLast(assembler);
        context = channel.pipeline().context(assembler);
    }

    /// Simulates one socket read. Fills the assembler's partial buffer if it has one, or else a new
    /// buffer of the size that a busy connection uses.
    ///
    /// @param stream the source, whose reader index advances by the bytes read
    public void read(ByteBuf stream) {
        ByteBuf partial = assembler.partialBuffer();
        ByteBuf into =
                partial == null ? context.alloc().directBuffer(FRESH_BYTES) : partial.retain();
        into.writeBytes(stream, Math.min(into.writableBytes(), stream.readableBytes()));
        assembler.channelRead(context, into);
    }

    @Override
    public void close() {
        channel.finishAndReleaseAll();
    }
}
