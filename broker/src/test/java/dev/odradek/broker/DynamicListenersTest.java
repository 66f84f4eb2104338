package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.net.DynamicListeners;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.MetadataRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests dynamic updates of `listeners` on a whole node.
@SuppressWarnings("NullAway.Init") // set before each test
class DynamicListenersTest {
    private static final String IN_FILE = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
    private static final String PLAIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir Path root;
    private RunningNode node;

    @BeforeEach
    void format() throws IOException {
        node = new RunningNode(root).format();
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void addedListenerUsesItsOwnTlsAndSaslSettings() throws Exception {
        var authority = new TestAuthority("CN=ca");
        TestAuthority.Issued issued = authority.issue("CN=node");
        Path keys = root.resolve("keys.p12");
        try (var out = Files.newOutputStream(keys)) {
            TestAuthority.keyStore(List.of(issued), "secret").store(out, "secret".toCharArray());
        }
        node.start();
        var settings = new HashMap<>(extra("SASL_SSL", 0));
        settings.put("listener.name.extra.ssl.keystore.type", "PKCS12");
        settings.put("listener.name.extra.ssl.keystore.location", keys.toString());
        settings.put("listener.name.extra.ssl.keystore.password", "secret");
        settings.put("listener.name.extra.sasl.enabled.mechanisms", "PLAIN");
        settings.put("listener.name.extra.plain.sasl.jaas.config", PLAIN + "user_ann=\"right\";");

        set(settings);
        awaitDescribed();
        int portWhenDescribed = node.port("EXTRA");
        awaitAdvertised(true);

        assertThat(brokerPortSeenBy(authority, "right")).isEqualTo(portWhenDescribed);
        assertThatThrownBy(() -> brokerPortSeenBy(authority, "wrong"))
                .hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    /// The test holds the worker at its log line, before it has finished the update.
    @Test
    void changeIsConfirmedOnlyOnceItIsInEffect() throws Exception {
        node.start();
        var isHeld = new CompletableFuture<Void>();
        var release = new CompletableFuture<Void>();
        Logger logger = Logger.getLogger(DynamicListeners.class.getName());
        logger.setFilter(_ -> {
            isHeld.complete(null);
            release.join();
            return false;
        });
        try (var _ = new CapturedLog(logger.getName(), Level.INFO)) {
            var change =
                    new FutureTask<Void>(() -> {
                        set(extra("PLAINTEXT", 0));
                        return null;
                    });
            Thread.startVirtualThread(change);
            isHeld.get(1, TimeUnit.MINUTES);

            assertThatThrownBy(() -> change.get(500, TimeUnit.MILLISECONDS))
                    .isInstanceOf(TimeoutException.class);
            release.complete(null);
            change.get(1, TimeUnit.MINUTES);
        } finally {
            release.complete(null);
            logger.setFilter(null);
        }
    }

    @Test
    void rejectsListenerThatCouldNotServe() throws Exception {
        node.start();

        assertRejected(extra("PLAINTEXT", node.port("CONTROLLER")), "already in use");
        assertRejected(extra("SSL", 0), "ssl.keystore");
        assertRejected(extra("SASL_PLAINTEXT", 0), "sasl.jaas.config");
    }

    @Test
    void storedListenerWhosePortIsTakenDoesNotPreventStartupOrOtherUpdates() throws Exception {
        int port = ReservedPorts.next();
        node.start();
        set(extra("PLAINTEXT", port));
        awaitAdvertised(true);
        node.stop();

        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                var log = new CapturedLog(DynamicListeners.class.getName(), Level.SEVERE)) {
            node.start();
            assertThat(log.lines()).first().asString().contains("EXTRA", "already in use");
            awaitAdvertised(false);
            set(Map.of("num.io.threads", "4"));
        }

        try (var log = new CapturedLog(DynamicListeners.class.getName(), Level.WARNING)) {
            set(Map.of("num.io.threads", "5"));
            awaitAdvertised(true);
            assertThat(log.lines()).anyMatch(line -> line.contains("without authentication"));
        }
    }

    @Test
    void advertisedListenerMovesAtTheNextRestart() throws Exception {
        int port = ReservedPorts.next();
        node.start();
        set(Map.of("listeners", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:0"));

        try (var log = new CapturedLog(DynamicListeners.class.getName(), Level.WARNING)) {
            node.restart();
            assertThat(log.lines()).anyMatch(line -> line.contains("overrides the properties"));
        }

        assertThat(node.port("PLAINTEXT")).isEqualTo(port);
        assertThat(node.call(Apis.METADATA, 12, new MetadataRequest()).brokers())
                .singleElement()
                .satisfies(broker -> assertThat(broker.port()).isEqualTo(port));
    }

    @Test
    void failedStartupReleasesItsPorts() throws Exception {
        int port = ReservedPorts.next();
        node.with("listeners", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:0")
                .with("authorizer.class.name", "com.example.Absent");

        assertThatThrownBy(node::startAsync).hasMessageContaining("com.example.Absent");

        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    }

    private static Map<String, String> extra(String protocol, int port) {
        return Map.of(
                "listeners",
                IN_FILE + ",EXTRA://127.0.0.1:" + port,
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:" + protocol);
    }

    /// Returns once DescribeConfigs would show the stored listeners.
    private void awaitDescribed() throws Exception {
        var broker = dev.odradek.metadata.ConfigResource.broker(1);
        node.awaitImage(image -> image.configs().of(broker).containsKey("listeners"));
        node.call(Apis.DESCRIBE_CONFIGS, 4, new DescribeConfigsRequest());
    }

    private void awaitAdvertised(boolean expected) throws Exception {
        node.awaitImage(image ->
                Optional.ofNullable(image.broker(1))
                                .flatMap(broker -> broker.endpoint("EXTRA"))
                                .isPresent()
                        == expected);
    }

    private void assertRejected(Map<String, String> settings, String reason) {
        assertThatThrownBy(() -> set(settings))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(reason);
    }

    private void set(Map<String, String> settings) throws Exception {
        Collection<AlterConfigOp> operations =
                settings.entrySet().stream()
                        .map(each ->
                                new AlterConfigOp(
                                        new ConfigEntry(each.getKey(), each.getValue()),
                                        AlterConfigOp.OpType.SET))
                        .toList();
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.port("PLAINTEXT")))) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), operations))
                    .all()
                    .get();
        }
    }

    private int brokerPortSeenBy(TestAuthority authority, String password) throws Exception {
        Map<String, Object> client =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + node.port("EXTRA"),
                        "security.protocol",
                        "SASL_SSL",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.certificates",
                        authority.pem(),
                        "ssl.endpoint.identification.algorithm",
                        "",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        PLAIN + "username=\"ann\" password=\"" + password + "\";");
        try (Admin admin = Admin.create(client)) {
            return admin.describeCluster().nodes().get().iterator().next().port();
        }
    }
}
