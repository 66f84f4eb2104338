package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.BlockingClient;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/// Opens new TLS connections, each with a full handshake and one request. Clients that resume a
/// session with a ticket cost less.
///
/// @param port the port of the TLS listener
/// @param trusted the broker's certificate
record TlsConnections(String name, int port, Certificate trusted) implements Workload {

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        TrustManager[] trust = trust();
        NewConnections.measure(broker, name, () -> connect(trust));
    }

    private void connect(TrustManager[] trust) throws IOException {
        // A new context has no session to resume.
        SSLContext fresh;
        try {
            fresh = SSLContext.getInstance("TLS");
            fresh.init(null, trust, null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        var socket = fresh.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        try (var client = new BlockingClient(socket)) {
            var _ =
                    client.call(
                            Apis.API_VERSIONS,
                            new ApiVersionsRequest()
                                    .clientSoftwareName("odradek-benchmark")
                                    .clientSoftwareVersion("1"));
        }
    }

    private TrustManager[] trust() {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry("broker", trusted);
            var factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
