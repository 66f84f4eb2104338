package dev.odradek.broker.net.tls;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Buffers the first record of an accepted connection, and replaces itself with the [SslHandler]
/// that suits the ClientHello in it. Until then it reports failures as that handler would.
@OwnedBy("the connection's event loop")
final class EngineSelector extends ByteToMessageDecoder {
    private final Function<@Nullable ClientHello, SslHandler> handlers;
    private final Clock clock;
    private final long timeoutMs;
    private final long deadlineMs;
    private @Nullable Future<?> timeout;

    /// @param handlers creates the handler; receives null if the first record is not a complete
    ///   ClientHello
    /// @param timeoutMs the timeout for the whole handshake, starting now
    EngineSelector(
            Function<@Nullable ClientHello, SslHandler> handlers, Clock clock, long timeoutMs) {
        this.handlers = handlers;
        this.clock = clock;
        this.timeoutMs = timeoutMs;
        this.deadlineMs = clock.monotonicMs() + timeoutMs;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        timeout =
                context.executor()
                        .schedule(() -> onTimeout(context), timeoutMs, TimeUnit.MILLISECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> output) {
        if (ClientHello.isIncomplete(input) || !context.channel().isActive()) {
            return;
        }
        SslHandler handler = handlers.apply(ClientHello.parse(input));
        handler.setHandshakeTimeoutMillis(Math.max(1, deadlineMs - clock.monotonicMs()));
        // The decoder passes its unread input on when it is removed.
        context.pipeline().replace(this, context.name(), handler);
    }

    private void onTimeout(ChannelHandlerContext context) {
        fail(
                context,
                new SslHandshakeTimeoutException("no ClientHello within " + timeoutMs + " ms"));
        var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        fail(context, new ClosedChannelException());
        super.channelInactive(context);
    }

    private static void fail(ChannelHandlerContext context, Exception cause) {
        context.fireUserEventTriggered(new SslHandshakeCompletionEvent(cause));
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}
