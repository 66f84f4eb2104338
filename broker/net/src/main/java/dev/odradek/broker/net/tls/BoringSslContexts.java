package dev.odradek.broker.net.tls;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.security.tls.TlsCredentials;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.UncheckedIOException;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/// Creates BoringSSL contexts, which the caller must release. Both methods throw an
/// [UncheckedIOException] if BoringSSL rejects a certificate or a parameter.
record BoringSslContexts(TlsCredentials credentials, BoringSslProfile profile) {

    SslContext server(X509ExtendedTrustManager trust) {
        // Without the cache, key and certificates are parsed from PEM in every handshake.
        var keys = new OpenSslCachingX509KeyManagerFactory(requireNonNull(credentials.keys()));
        ClientAuth clientAuth =
                switch (credentials.settings().clientAuth()) {
                    case NONE -> ClientAuth.NONE;
                    case REQUESTED -> ClientAuth.OPTIONAL;
                    case REQUIRED -> ClientAuth.REQUIRE;
                };
        SslContext context = build(SslContextBuilder.forServer(keys).clientAuth(clientAuth), trust);
        // Enables session tickets, with keys that BoringSSL generates for this context.
        ((OpenSslSessionContext) context.sessionContext()).setTicketKeys();
        return context;
    }

    SslContext client(X509ExtendedTrustManager trust) {
        return build(
                SslContextBuilder.forClient()
                        .keyManager(credentials.keys())
                        .endpointIdentificationAlgorithm(
                                credentials.settings().endpointIdentification()),
                trust);
    }

    private SslContext build(SslContextBuilder builder, X509ExtendedTrustManager trust) {
        var restricted =
                new SignatureCheckingTrustManager(trust, profile.certificateSignatureSchemes());
        try {
            return builder.sslProvider(SslProvider.OPENSSL_REFCNT)
                    .trustManager(new AlertMappingTrustManager(restricted))
                    .protocols(profile.protocols())
                    .ciphers(profile.cipherSuites(), IdentityCipherSuiteFilter.INSTANCE)
                    .option(OpenSslContextOption.GROUPS, profile.groups().toArray(String[]::new))
                    .build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }
}
