package dev.odradek.broker.net.tls;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.security.tls.JdkEngines;
import dev.odradek.broker.security.tls.TlsCredentials;
import dev.odradek.broker.security.tls.TlsSettings;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS contexts of the JDK and of BoringSSL for one set of credentials, as a server or as a
/// client. The JDK's context defines the behavior; a BoringSSL context exists only where it behaves
/// the same.
@OwnedBy("the monitor of TlsEngines")
final class TlsContexts {
    private static final Logger log = LoggerFactory.getLogger(TlsContexts.class);

    /// The key types of trusted issuers with which BoringSSL can be used. With Netty's BoringSSL
    /// engine, the trust manager rejects certificates that are signed with other key types.
    private static final Set<String> BORING_SSL_ISSUER_KEYS = Set.of("RSA", "EC");

    private final TlsCredentials credentials;

    /// The JDK's shared context. Null if sessions must not be resumed, in which case each handshake
    /// gets a new context.
    private final @Nullable ExpiringContext<JdkEngines> jdk;

    private @Nullable BoringSsl boringSsl;

    enum Role {
        SERVER,
        CLIENT
    }

    private record BoringSsl(BoringSslProfile profile, ExpiringContext<SslContext> context) {}

    TlsContexts(TlsCredentials credentials, Role role, Clock clock) {
        this.credentials = credentials;
        boolean verifiesPeers =
                role == Role.CLIENT
                        || credentials.settings().clientAuth() != TlsSettings.ClientAuth.NONE;
        X509ExtendedTrustManager trust = credentials.standardTrustManager();
        // A certificate may be revoked at any time, and only a full handshake detects that.
        if (trust == null || (verifiesPeers && TlsCredentials.isRevocationChecked())) {
            jdk = null;
            boringSsl = null;
            return;
        }
        jdk = new ExpiringContext<>(trust, clock, each -> new JdkEngines(credentials, each));
        BoringSslProfile profile =
                allowsBoringSsl(credentials) && (!verifiesPeers || hasBoringSslIssuers(trust))
                        ? profile(credentials, role, verifiesPeers, jdk.current())
                        : null;
        boringSsl = profile == null ? null : boringSsl(credentials, role, profile, trust, clock);
    }

    /// Whether neither the settings nor the JVM require anything that only the JDK's engine
    /// supports.
    private static boolean allowsBoringSsl(TlsCredentials credentials) {
        TlsSettings settings = credentials.settings();
        return settings.usesStandardProviders()
                && settings.cipherSuites().isEmpty()
                && credentials.hasStandardKeyManager()
                && JvmTlsPolicy.isFullyKnown();
    }

    private static boolean hasBoringSslIssuers(X509ExtendedTrustManager trust) {
        return Arrays.stream(trust.getAcceptedIssuers())
                .map(issuer -> issuer.getPublicKey().getAlgorithm())
                .allMatch(BORING_SSL_ISSUER_KEYS::contains);
    }

    private static @Nullable BoringSslProfile profile(
            TlsCredentials credentials, Role role, boolean verifiesPeers, JdkEngines engines) {
        SSLEngine engine = role == Role.SERVER ? engines.server() : engines.client("", -1);
        ClientHello enabled = JvmTlsPolicy.enabledBy(engine.getSSLParameters(), engines);
        return enabled == null ? null : BoringSslProfile.of(credentials, enabled, verifiesPeers);
    }

    private static @Nullable BoringSsl boringSsl(
            TlsCredentials credentials,
            Role role,
            BoringSslProfile profile,
            X509ExtendedTrustManager trust,
            Clock clock) {
        if (!OpenSsl.isAvailable()) {
            return null;
        }
        var contexts = new BoringSslContexts(credentials, profile);
        try {
            return new BoringSsl(
                    profile,
                    new ExpiringContext<SslContext>(
                            trust,
                            clock,
                            role == Role.SERVER ? contexts::server : contexts::client));
        } catch (UncheckedIOException e) {
            log.info(
                    "Listener {} uses the JDK's TLS engine, because BoringSSL rejected its"
                            + " configuration: {}",
                    credentials.settings().listener(),
                    e.getMessage());
            return null;
        }
    }

    /// Returns the JDK's engines for a handshake that starts now.
    JdkEngines jdk() {
        return jdk == null ? new JdkEngines(credentials) : jdk.current();
    }

    /// Returns the BoringSSL context for a handshake that starts now, or null if BoringSSL is not
    /// used.
    @Nullable SslContext boringSsl() {
        return boringSsl == null ? null : boringSsl.context().current();
    }

    /// Returns the BoringSSL context for a client that sent `hello`, or null if the JDK's engine
    /// must serve it.
    @Nullable SslContext boringSslFor(ClientHello hello) {
        return boringSsl != null && boringSsl.profile().serves(hello) ? boringSsl() : null;
    }

    /// Frees native memory once the connections that use it have closed. Later handshakes use the
    /// JDK's engine.
    void release() {
        if (boringSsl != null) {
            boringSsl.context().release();
            boringSsl = null;
        }
    }
}
