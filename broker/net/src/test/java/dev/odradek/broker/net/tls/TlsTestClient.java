package dev.odradek.broker.net.tls;

import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// A client that uses JDK sockets. Its connections share a session cache, so later ones resume
/// sessions.
final class TlsTestClient {
    static final byte[] REQUEST =
            RawClient.frame(Apis.METADATA, 9, 7, new MetadataRequest().topics(List.of()));

    private static final int TIMEOUT_MS = 60_000;

    private final AtomicInteger fullHandshakes = new AtomicInteger();
    private final SSLContext context;
    private final Consumer<SSLParameters> offer;

    /// Accepts any server, so that only the server's rules decide the outcome.
    ///
    /// @param own the client's certificate, if any
    /// @param offer restricts the parameters of each connection
    TlsTestClient(TestAuthority.@Nullable Issued own, Consumer<SSLParameters> offer)
            throws GeneralSecurityException, IOException {
        this.offer = offer;
        var anyServer =
                new ForwardingTrustManager(trusting(List.of())) {
                    @Override
                    void check(X509Certificate[] chain, Validation validation)
                            throws CertificateException {
                        fullHandshakes.incrementAndGet();
                    }
                };
        context = context(own == null ? List.of() : List.of(own), anyServer);
    }

    /// Returns the number of connections that did not resume a session.
    int fullHandshakes() {
        return fullHandshakes.get();
    }

    SSLSocket connect(int port) throws IOException {
        var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        SSLParameters parameters = socket.getSSLParameters();
        offer.accept(parameters);
        socket.setSSLParameters(parameters);
        return socket;
    }

    /// Whether a request on a new connection gets a response.
    boolean isServed(int port) throws IOException {
        try (SSLSocket socket = connect(port)) {
            return isServed(socket);
        }
    }

    static boolean isServed(SSLSocket socket) {
        try {
            socket.getOutputStream().write(REQUEST);
            return socket.getInputStream().read() >= 0;
        } catch (IOException _) {
            return false;
        }
    }

    static SSLContext context(List<TestAuthority.Issued> own, TrustManager trust)
            throws GeneralSecurityException, IOException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(TestAuthority.keyStore(own, ""), new char[0]);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
        return context;
    }

    static X509ExtendedTrustManager trusting(List<? extends Certificate> issuers)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (Certificate issuer : issuers) {
            store.setCertificateEntry("issuer" + store.size(), issuer);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }
}
