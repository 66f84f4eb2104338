package dev.odradek.broker.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.security.Pem;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.broker.security.tls.TestKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import org.jspecify.annotations.Nullable;

/// A listener paired with a reference JDK server socket that uses the same keys and trusted
/// certificates.
final class TlsParity implements AutoCloseable {
    static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

    /// The signature schemes that BoringSSL verifies.
    static final String BORING_SSL_SCHEMES =
            "ecdsa_secp256r1_sha256,ecdsa_secp384r1_sha384,rsa_pss_rsae_sha256,"
                    + "rsa_pss_rsae_sha384,rsa_pss_rsae_sha512,rsa_pkcs1_sha256,rsa_pkcs1_sha384,"
                    + "rsa_pkcs1_sha512";

    private static final List<String> GROUPS =
            List.of("x25519", "secp256r1", "secp384r1", "secp521r1", "x448", "ffdhe2048");
    private static final List<String> SCHEMES =
            List.of(
                    "ecdsa_secp256r1_sha256",
                    "ecdsa_secp384r1_sha384",
                    "ecdsa_sha224",
                    "ecdsa_sha1",
                    "rsa_pss_rsae_sha256",
                    "rsa_pss_rsae_sha512",
                    "rsa_pkcs1_sha256",
                    "rsa_sha224",
                    "rsa_pkcs1_sha1");

    final TlsTestServer listener;
    private final SSLServerSocket reference;

    /// @param trustedPem the issuer of the client certificates
    TlsParity(List<TestAuthority.Issued> own, String trustedPem, Map<String, String> settings)
            throws GeneralSecurityException, IOException {
        SSLContext context =
                TlsTestClient.context(own, TlsTestClient.trusting(Pem.certificates(trustedPem)));
        reference =
                (SSLServerSocket)
                        context.getServerSocketFactory()
                                .createServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
        reference.setNeedClientAuth("required".equals(settings.get("ssl.client.auth")));
        Thread.ofPlatform().daemon().start(this::serveAsReference);
        listener = new TlsTestServer(settings);
    }

    static TlsParity of(TestAuthority authority, TestKey key, String clientAuth)
            throws GeneralSecurityException, IOException {
        return of(authority.issue("CN=node", key), authority.pem(), clientAuth);
    }

    static TlsParity of(TestAuthority.Issued own, String trustedPem, String clientAuth)
            throws GeneralSecurityException, IOException {
        return new TlsParity(
                List.of(own), trustedPem, TlsTestServer.settings(own, trustedPem, clientAuth));
    }

    private void serveAsReference() {
        while (!reference.isClosed()) {
            try (Socket socket = reference.accept()) {
                socket.setTcpNoDelay(true);
                socket.getOutputStream()
                        .write(socket.getInputStream().readNBytes(TlsTestClient.REQUEST.length));
            } catch (IOException _) {
                // Either a client was rejected, which the client detects itself, or the test has
                // ended.
            }
        }
    }

    int referencePort() {
        return reference.getLocalPort();
    }

    /// Asserts that both servers treat a client the same way.
    ///
    /// @return whether they serve the client
    boolean compare(String name, TestAuthority.@Nullable Issued own, Consumer<SSLParameters> offer)
            throws GeneralSecurityException, IOException {
        return compare(listener.port(), referencePort(), name, own, offer);
    }

    static boolean compare(
            int listenerPort,
            int referencePort,
            String name,
            TestAuthority.@Nullable Issued own,
            Consumer<SSLParameters> offer)
            throws GeneralSecurityException, IOException {
        boolean expected = new TlsTestClient(own, offer).isServed(referencePort);
        assertThat(new TlsTestClient(own, offer).isServed(listenerPort))
                .as("whether a client with %s is served", name)
                .isEqualTo(expected);
        return expected;
    }

    static Consumer<SSLParameters> protocol(String protocol) {
        return parameters -> parameters.setProtocols(new String[] {protocol});
    }

    /// Returns named client configurations that each offer a single version, cipher suite, group or
    /// signature scheme.
    static Map<String, Consumer<SSLParameters>> narrowOffers() throws GeneralSecurityException {
        Map<String, Consumer<SSLParameters>> offers = new LinkedHashMap<>();
        for (String suite : SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites()) {
            offers.put(suite, parameters -> parameters.setCipherSuites(new String[] {suite}));
        }
        for (String protocol : PROTOCOLS) {
            offers.put(protocol, protocol(protocol));
            for (String group : GROUPS) {
                offers.put(
                        protocol + " " + group,
                        protocol(protocol)
                                .andThen(each -> each.setNamedGroups(new String[] {group})));
            }
            for (String scheme : SCHEMES) {
                offers.put(
                        protocol + " " + scheme,
                        protocol(protocol)
                                .andThen(each -> each.setSignatureSchemes(new String[] {scheme})));
            }
        }
        return offers;
    }

    @Override
    public void close() throws IOException {
        reference.close();
        listener.close();
    }
}
