package dev.odradek.compat.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.RoundTrip;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// TLS with stock clients and tools, with OpenSSL, and between nodes of both kinds. Client
/// certificates are required.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TlsIT {
    private static final int RECORD_BYTES = 100_000;
    // Ten full fetches. The test JVM has no AES intrinsics, so every megabyte is expensive.
    private static final int RECORDS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Certificates certificates =
            Certificates.make(Home.work().resolve("tls-certificates"), "node", "alice");
    private final Certificates strangers =
            Certificates.make(Home.work().resolve("tls-strangers"), "node", "mallory");
    private final Node node = Node.create("tls", secured("CONTROLLER:SSL,PLAINTEXT:SSL"));

    private Map<String, String> secured(String protocols) {
        var settings = new TreeMap<>(certificates.settings("node"));
        settings.put("listener.security.protocol.map", protocols);
        settings.put("ssl.client.auth", "required");
        return settings;
    }

    @BeforeAll
    void start() {
        node.format(Kind.underTest()).start(Kind.underTest());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private Clients client(Map<String, String> ssl) {
        return Clients.of(node.bootstrap())
                .with(ssl)
                .with("security.protocol", "SSL")
                .with("default.api.timeout.ms", "20000")
                .with("request.timeout.ms", "10000");
    }

    @Test
    void recordsRoundTripUnchanged() throws Exception {
        var partition = new TopicPartition("records", 0);
        Clients alice = client(certificates.settings("alice")).with("max.request.size", "2000000");
        try (var producer = alice.producer()) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(partition.topic(), 0, null, record(i)));
            }
            producer.flush();
        }
        int read = 0;
        try (var consumer = alice.consumer()) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            while (read < RECORDS) {
                // Only a stall fails the test: this JVM decrypts slowly on a busy machine.
                var records =
                        Await.within(TIMEOUT)
                                .everyMs(0)
                                .until(
                                        "record " + read,
                                        () -> consumer.poll(Duration.ofMillis(200)),
                                        polled -> !polled.isEmpty());
                for (var record : records) {
                    assertThat(record.value()).isEqualTo(record(read));
                    read++;
                }
            }
        }
        assertThat(read).isEqualTo(RECORDS);
    }

    private static byte[] record(int number) {
        byte[] value = new byte[RECORD_BYTES];
        Arrays.fill(value, (byte) number);
        return value;
    }

    @Test
    void toolsConnectWithCommandConfig() throws IOException {
        Map<String, String> alice = certificates.settings("alice");
        alice.put("security.protocol", "SSL");
        Path file =
                Files.writeString(
                        node.directory().resolve("alice.properties"),
                        alice.entrySet().stream()
                                .map(each -> each.getKey() + "=" + each.getValue())
                                .collect(Collectors.joining("\n")));
        String[] options = {
            "--bootstrap-server", node.bootstrap(), "--command-config", file.toString()
        };

        StockTool.run("topics", with(options, "--create", "--topic", "by-tool")).succeeded();

        assertThat(StockTool.run("topics", with(options, "--list")).succeeded())
                .contains("by-tool");
        assertThat(
                        StockTool.run("metadata-quorum", with(options, "describe", "--status"))
                                .succeeded())
                .contains("LeaderId:");
    }

    private static String[] with(String[] options, String... more) {
        var all = Arrays.copyOf(options, options.length + more.length);
        System.arraycopy(more, 0, all, options.length, more.length);
        return all;
    }

    @Test
    void rejectsMissingOrUntrustedClientCertificate() {
        for (Map<String, String> ssl :
                List.of(certificates.trust(), mixed(strangers.settings("mallory")))) {
            assertThatThrownBy(() -> clusterId(ssl))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(SslAuthenticationException.class);
        }
    }

    /// Returns the settings of an untrusted client that trusts the node.
    private Map<String, String> mixed(Map<String, String> stranger) {
        var settings = new TreeMap<>(stranger);
        settings.putAll(certificates.trust());
        return settings;
    }

    @Test
    void clientRejectsUntrustedNodeCertificate() {
        var settings = new TreeMap<>(certificates.settings("alice"));
        settings.putAll(strangers.trust());

        assertThatThrownBy(() -> clusterId(settings))
                .hasCauseInstanceOf(SslAuthenticationException.class);
    }

    private String clusterId(Map<String, String> ssl)
            throws ExecutionException, InterruptedException {
        try (Admin admin = client(ssl).admin()) {
            return admin.describeCluster().clusterId().get();
        }
    }

    @Test
    void openSslCompletesHandshake() {
        for (String version : List.of("-tls1_2", "-tls1_3")) {
            Child.Ended ended =
                    Child.run(
                            node.directory(),
                            Map.of(),
                            List.of(
                                    "sh",
                                    "-c",
                                    "command -v openssl >/dev/null || exit 127; openssl s_client"
                                            + " -connect \"$0\" -CAfile \"$1\" -cert \"$2\" -key"
                                            + " \"$2\" -verify_return_error "
                                            + version
                                            + " </dev/null",
                                    node.bootstrap(),
                                    certificates.pem("node").toString(),
                                    certificates.pem("alice").toString()));
            if (ended.status() == 127) {
                Requirement.missing("openssl", "apt-get install openssl");
            }
            assertThat(ended.out()).contains("Verify return code: 0 (ok)");
            assertThat(ended.status()).isZero();
        }
    }

    @Tag("long")
    @Test
    void nodesOfBothKindsReachEachOther() {
        Map<String, String> settings = secured("CONTROLLER:SSL,BROKERS:SSL,PLAINTEXT:PLAINTEXT");
        try (var cluster =
                Cluster.create("tls-cluster", Shape.combined(3), settings)
                        .of(Kind.underTest(), Kind.KAFKA, Kind.underTest())) {
            cluster.format().start();
            new Topics(cluster.bootstrap()).create("three", 3, Map.of());
            RoundTrip.check(cluster.bootstrap(), "three", List.of("one"));
            int leader = new Topics(cluster.bootstrap()).activeController();
            cluster.member(leader).kill();
            RoundTrip.check(cluster.bootstrap(), "three", List.of("one", "two"));
        }
    }

    /// Kafka reloads a certificate only after an AlterConfigs request.
    @Tag("long")
    @Test
    void presentsRenewedCertificateWithoutRestart() throws Exception {
        Certificates own = Certificates.make(Home.work().resolve("tls-renewal"), "node");
        var settings = new TreeMap<>(own.settings("node"));
        // The node connects to itself on this listener, so it must trust its own certificate.
        settings.put("ssl.truststore.location", settings.get("ssl.keystore.location"));
        settings.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SSL");
        try (Node renewed = Node.create("tls-renewed", settings)) {
            renewed.format(Kind.ODRADEK).start(Kind.ODRADEK);
            assertThat(certificateOf(renewed)).isEqualTo(own.certificate("node"));

            own.issue("node");

            Await.within(TIMEOUT)
                    .showing(renewed.process()::printed)
                    .until(
                            "the renewed certificate",
                            () -> certificateOf(renewed),
                            own.certificate("node")::equals);
        }
    }

    private static Certificate certificateOf(Node node)
            throws GeneralSecurityException, IOException {
        var trustAll =
                new X509TrustManager() {
                    @Override
                    public void checkClientTrusted(X509Certificate[] chain, String type) {}

                    @Override
                    public void checkServerTrusted(X509Certificate[] chain, String type) {}

                    @Override
                    public X509Certificate[] getAcceptedIssuers() {
                        return new X509Certificate[0];
                    }
                };
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {trustAll}, null);
        try (var socket =
                (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", node.port())) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
