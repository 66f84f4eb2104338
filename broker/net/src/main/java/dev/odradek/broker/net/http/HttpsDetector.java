package dev.odradek.broker.net.http;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.net.tls.TlsHandshake;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Adds TLS to an HTTP connection that begins with a TLS handshake. Other connections stay
/// plaintext, so that health checks need no certificates; [HttpPages] decides what else is served
/// without TLS.
///
/// Not thread-safe: used only on the connection's event loop.
final class HttpsDetector extends ChannelInboundHandlerAdapter implements TlsHandshake.Listener {
    /// The first byte of a TLS handshake record, its content type. No HTTP method begins with this
    /// byte. Source: RFC 8446.
    private static final byte HANDSHAKE = 22;

    private final TlsEngines engines;
    private final HttpPages pages;
    private final HttpConnection connection;
    private final InetSocketAddress peer;
    private @Nullable SslHandler tls;

    HttpsDetector(
            TlsEngines engines,
            HttpPages pages,
            HttpConnection connection,
            InetSocketAddress peer) {
        this.engines = engines;
        this.pages = pages;
        this.connection = connection;
        this.peer = peer;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        if (!bytes.isReadable()) {
            bytes.release();
            return;
        }
        if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
            try {
                tls = engines.accept(context.channel());
            } catch (RuntimeException e) {
                bytes.release();
                throw e;
            }
            context.pipeline()
                    .addAfter(context.name(), "tls", tls)
                    .addAfter("tls", "handshake", new TlsHandshake(this));
        }
        context.fireChannelRead(bytes);
        if (!context.isRemoved()) {
            context.pipeline().remove(this);
        }
    }

    @Override
    public @Nullable String onSuccess() {
        if (tls != null) {
            connection.encrypted(tls.engine().getSession());
        }
        return null;
    }

    @Override
    public void onFailure(CloseReason reason, String detail) {
        if (reason == CloseReason.AUTHENTICATION) {
            pages.handshakeFailed(peer, detail);
        }
    }
}
