package dev.odradek.broker.net.outbound;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.net.tls.TlsHandshake;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Another node, on the other side of TLS.
///
/// @param log for failed handshakes
record TlsServer(TlsEngines engines, PeerAddress address, RateLimitedLog log) {

    /// Has everything that follows in the pipeline of a new connection go through TLS.
    void meet(Channel channel) {
        SslHandler tls = engines.connect(channel, address);
        channel.pipeline()
                .addLast("tls", tls)
                .addLast("handshake", new TlsHandshake(new Attempt(this, tls.engine())));
    }

    private record Attempt(TlsServer server, SSLEngine engine) implements TlsHandshake.Listener {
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
                                "No connection to "
                                        + server.address
                                        + ": "
                                        + detail
                                        + "; the ssl.* settings of both nodes must fit");
            }
        }
    }
}
