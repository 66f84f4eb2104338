package dev.odradek.broker.net.outbound;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.net.tls.TlsHandshake;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// The TLS setup for connections to another node.
///
/// @param log the log for failed handshakes
record PeerTls(TlsEngines engines, PeerAddress address, RateLimitedLog log, PeerEvents events) {

    /// Adds TLS to the pipeline of a new connection, ahead of all handlers that are added later.
    void install(Channel channel) {
        SslHandler tls = engines.connect(channel, address);
        tls.handshakeFuture()
                .addListener(handshake -> {
                    if (handshake.isSuccess()) {
                        closeOnCloseNotify(tls, channel);
                    }
                });
        channel.pipeline()
                .addLast("tls", tls)
                .addLast("handshake", new TlsHandshake(new Attempt(this, tls.engine())));
    }

    /// A proxy may send close_notify without closing the socket. No response can follow it.
    private static void closeOnCloseNotify(SslHandler tls, Channel channel) {
        tls.sslCloseFuture()
                .addListener(_ -> {
                    var _ = channel.close();
                });
    }

    private record Attempt(PeerTls server, SSLEngine engine) implements TlsHandshake.Listener {
        @Override
        public @Nullable String onSuccess() {
            return null; // The trust manager has verified the host name, if that is configured.
        }

        @Override
        public void onFailure(CloseReason reason, String detail) {
            boolean fallsBack =
                    reason == CloseReason.AUTHENTICATION
                            && server.engines.fallBack(server.address, engine);
            if (reason != CloseReason.LOST && !fallsBack) {
                server.log.warn(
                        reason,
                        () ->
                                "Connection to "
                                        + server.address
                                        + " could not be established: "
                                        + detail
                                        + "; check that the ssl.* settings of both nodes are"
                                        + " compatible");
            }
            if (reason == CloseReason.AUTHENTICATION && !fallsBack) {
                server.events.onHandshakeFailed(detail);
            }
        }
    }
}
