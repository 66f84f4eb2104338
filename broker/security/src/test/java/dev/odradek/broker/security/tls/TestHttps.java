package dev.odradek.broker.security.tls;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.security.KeyStore;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/// Creates HTTPS servers for the tests of HTTP clients.
public final class TestHttps {
    private static final String PASSWORD = "made-up";

    private TestHttps() {}

    /// Returns a server that is not bound yet.
    ///
    /// @param trusted the issuer of client certificates
    /// @param clientAuth sets whether a connection wants or needs a client certificate
    public static HttpsServer server(
            TestAuthority.Issued certificate,
            TestAuthority trusted,
            Consumer<SSLParameters> clientAuth)
            throws Exception {
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(TestAuthority.keyStore(List.of(certificate), PASSWORD), PASSWORD.toCharArray());
        KeyStore authorities = TestAuthority.keyStore(List.of(), PASSWORD);
        authorities.setCertificateEntry("authority", trusted.certificate());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        var server = HttpsServer.create();
        server.setHttpsConfigurator(
                new HttpsConfigurator(context) {
                    @Override
                    public void configure(HttpsParameters connection) {
                        SSLParameters parameters = context.getDefaultSSLParameters();
                        clientAuth.accept(parameters);
                        connection.setSSLParameters(parameters);
                    }
                });
        return server;
    }
}
