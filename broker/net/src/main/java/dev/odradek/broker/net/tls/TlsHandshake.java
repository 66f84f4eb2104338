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

/// The handler that comes after the TLS handler in the pipeline. It passes data on only after the
/// handshake has succeeded and the peer has been accepted. If the handshake fails, the TLS handler
/// itself alerts the peer and closes the connection.
@OwnedBy("the connection's event loop")
public final class TlsHandshake extends ChannelInboundHandlerAdapter {
    /// Parts of the messages with which engines report input that is not TLS.
    private static final List<String> NOT_TLS_MESSAGES =
            List.of("WRONG_VERSION_NUMBER", "HTTP_REQUEST", "not an SSL/TLS record");

    private final Listener listener;
    private State state = State.IN_PROGRESS;

    private enum State {
        IN_PROGRESS,
        ACCEPTED,
        REJECTED
    }

    /// Receives the result of the handshake. Called on the event loop.
    public interface Listener {
        /// @return the reason to reject the peer despite the successful handshake, for the log;
        ///   null to accept it
        @Nullable String onSuccess();

        /// @param reason LOST if the peer disconnected, TOO_SLOW if the handshake timed out,
        ///   otherwise AUTHENTICATION
        /// @param detail the reason to log
        void onFailure(CloseReason reason, String detail);
    }

    public TlsHandshake(Listener listener) {
        this.listener = listener;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent completion && state == State.IN_PROGRESS) {
            if (completion.isSuccess()) {
                accept(context);
            } else {
                reject(reason(completion.cause()), detail(completion.cause()));
            }
        }
        context.fireUserEventTriggered(event);
    }

    private void accept(ChannelHandlerContext context) {
        String rejection = listener.onSuccess();
        if (rejection == null) {
            state = State.ACCEPTED;
        } else {
            reject(CloseReason.AUTHENTICATION, rejection);
            var _ = context.close();
        }
    }

    private void reject(CloseReason reason, String detail) {
        state = State.REJECTED;
        listener.onFailure(reason, detail);
    }

    /// Drops data from a rejected client, whose request may arrive together with the end of its
    /// handshake.
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (state == State.ACCEPTED) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (state != State.REJECTED) {
            // Netty's decoder wraps the exceptions of the SSLEngine, so an IOException is unwrapped
            // here.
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
        return NOT_TLS_MESSAGES.stream().anyMatch(message::contains)
                ? "SSL handshake failed: the peer did not send a TLS record"
                : "SSL handshake failed: " + message;
    }
}
