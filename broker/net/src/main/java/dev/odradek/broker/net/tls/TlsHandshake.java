package dev.odradek.broker.net.tls;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.CloseReason;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stands behind TLS, and lets nothing through but what comes after a handshake that has succeeded
/// with somebody who is welcome. Where the handshake fails, TLS itself tells the other side and
/// closes the connection.
@OwnedBy("the connection's event loop")
public final class TlsHandshake extends ChannelInboundHandlerAdapter {
    /// What engines say of bytes that are no TLS at all.
    private static final List<String> NO_TLS =
            List.of("WRONG_VERSION_NUMBER", "HTTP_REQUEST", "not an SSL/TLS record");

    private final Listener listener;
    private State state = State.UNDER_WAY;

    private enum State {
        UNDER_WAY,
        WELCOME,
        REFUSED
    }

    /// Called on the event loop.
    public interface Listener {
        /// @return why the other side is not welcome all the same, for people; null when it is
        @Nullable String onSuccess();

        /// @param reason LOST when the other side went away, TOO_SLOW when it did not go on
        /// @param detail for people
        void onFailure(CloseReason reason, String detail);
    }

    public TlsHandshake(Listener listener) {
        this.listener = listener;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent end && state == State.UNDER_WAY) {
            if (end.isSuccess()) {
                welcome(context);
            } else {
                refuse(reason(end.cause()), detail(end.cause()));
            }
        }
        context.fireUserEventTriggered(event);
    }

    private void welcome(ChannelHandlerContext context) {
        String refusal = listener.onSuccess();
        if (refusal == null) {
            state = State.WELCOME;
        } else {
            refuse(CloseReason.AUTHENTICATION, refusal);
            var _ = context.close();
        }
    }

    private void refuse(CloseReason reason, String detail) {
        state = State.REFUSED;
        listener.onFailure(reason, detail);
    }

    /// The request of a client who is refused may come together with the end of its handshake.
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (state == State.WELCOME) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (state != State.REFUSED) {
            // The decoder wraps what its engine throws.
            context.fireExceptionCaught(
                    cause.getCause() instanceof IOException broken ? broken : cause);
        }
    }

    private static CloseReason reason(Throwable cause) {
        if (cause instanceof SslHandshakeTimeoutException) {
            return CloseReason.TOO_SLOW;
        }
        return cause instanceof ClosedChannelException
                        || cause.getCause() instanceof ClosedChannelException
                ? CloseReason.LOST
                : CloseReason.AUTHENTICATION;
    }

    private static String detail(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = String.valueOf(root.getMessage());
        return NO_TLS.stream().anyMatch(message::contains)
                ? "what it sends is not TLS"
                : "the TLS handshake failed: " + message;
    }
}
