package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.net.tls.TlsHandshake;
import dev.odradek.broker.security.tls.TlsPrincipalResolver;
import dev.odradek.wire.Principal;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Handles the result of a client's TLS handshake. On a listener without SASL, the client's
/// certificate determines its principal.
@OwnedBy("the connection's event loop")
final class TlsAuthenticator implements TlsHandshake.Listener {
    private final Channel channel;
    private final TlsPrincipalResolver principalResolver;
    private final ConnectionState connection;
    private final CloseLog closeLog;
    private final WindowedCounters<ConnectionTraffic> traffic;
    private final boolean isOnlyAuthentication;

    private TlsAuthenticator(
            Channel channel,
            TlsPrincipalResolver principalResolver,
            ConnectionState connection,
            CloseLog closeLog,
            WindowedCounters<ConnectionTraffic> traffic,
            boolean isOnlyAuthentication) {
        this.channel = channel;
        this.principalResolver = principalResolver;
        this.connection = connection;
        this.closeLog = closeLog;
        this.traffic = traffic;
        this.isOnlyAuthentication = isOnlyAuthentication;
    }

    /// Adds TLS to the pipeline of a new connection, ahead of all handlers that are added later.
    ///
    /// @param isOnlyAuthentication whether the TLS handshake is the client's only authentication
    static void install(
            Channel channel,
            TlsEngines engines,
            ConnectionState connection,
            CloseLog closeLog,
            WindowedCounters<ConnectionTraffic> traffic,
            boolean isOnlyAuthentication) {
        var client =
                new TlsAuthenticator(
                        channel,
                        engines.principalResolver(),
                        connection,
                        closeLog,
                        traffic,
                        isOnlyAuthentication);
        channel.pipeline()
                .addLast("tls", engines.acceptor(channel))
                .addLast("handshake", new TlsHandshake(client));
    }

    @Override
    public @Nullable String onSuccess() {
        SSLEngine engine = channel.pipeline().get(SslHandler.class).engine();
        connection.tls(engine.getSession());
        // The peer certificate is queried only if one was requested, because the query would
        // otherwise throw an exception, whose stack trace is expensive.
        Principal principal =
                engine.getNeedClientAuth() || engine.getWantClientAuth()
                        ? principalResolver.principal(engine.getSession())
                        : Principal.ANONYMOUS;
        if (principal == null) {
            return "no rule in ssl.principal.mapping.rules produces a name for the subject of"
                    + " the client certificate";
        }
        connection.principal(principal);
        if (isOnlyAuthentication) {
            traffic.add(ConnectionTraffic.AUTHENTICATIONS, 1);
            traffic.add(ConnectionTraffic.AUTHENTICATIONS_NO_REAUTH, 1);
        }
        return null;
    }

    @Override
    public void onFailure(CloseReason reason, String detail) {
        if (reason == CloseReason.AUTHENTICATION) {
            traffic.add(ConnectionTraffic.FAILED_AUTHENTICATIONS, 1);
            AuthenticationLog.failed(connection, detail);
        }
        closeLog.closing(connection.id(), connection.listener(), reason, detail);
    }
}
