package dev.odradek.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.text.LogNames;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.wire.Api;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableReplicaAssignment;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.SaslAuthenticateRequest;
import dev.odradek.wire.message.SaslAuthenticateResponse;
import dev.odradek.wire.message.SaslHandshakeRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.logging.Level;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.example.UserAuthorizers;
import org.example.VaultEngines;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Shows what the settings of authentication and of request logging do, on a node with real
/// sockets.
class ConnectionSettingsTest {
    private static final String JAAS =
            "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " username=alice password=secret user_alice=secret;";

    private RunningNode node;

    @BeforeEach
    void configure(@TempDir Path directory) {
        node =
                new RunningNode(directory)
                        .with(
                                "listeners",
                                "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0,CONTROLLER://127.0.0.1:0")
                        .with(
                                "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                        .with("sasl.enabled.mechanisms", "PLAIN")
                        .with("listener.name.clients.plain.sasl.jaas.config", JAAS);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    /// @param settings `name=value`, separated by spaces
    private void start(String settings) throws Exception {
        for (String setting : settings.split("\\s+", -1)) {
            String[] pair = setting.split("=", 2);
            node.with(pair[0], pair[1]);
        }
        node.format().start();
    }

    private RawClient connect() throws IOException {
        return new RawClient(node.port("CLIENTS"));
    }

    private static <R extends Message> R call(
            RawClient client, Api<?, R> api, int version, Message request) throws IOException {
        client.send(api, version, 1, request);
        return client.receive(api, version, 1);
    }

    private static SaslAuthenticateResponse authenticate(RawClient client) throws IOException {
        call(client, Apis.SASL_HANDSHAKE, 1, new SaslHandshakeRequest().mechanism("PLAIN"));
        var response =
                call(
                        client,
                        Apis.SASL_AUTHENTICATE,
                        1,
                        new SaslAuthenticateRequest().authBytes("\0alice\0secret".getBytes(UTF_8)));
        assertThat(response.errorCode()).isZero();
        return response;
    }

    @Test
    void limitsRequestsBeforeAuthentication() throws Exception {
        start("sasl.server.max.receive.size=100");
        try (RawClient client = connect()) {
            client.send(
                    Apis.SASL_HANDSHAKE,
                    1,
                    1,
                    new SaslHandshakeRequest().mechanism("x".repeat(100)));
            assertThat(client.isClosedByNode()).isTrue();
        }
    }

    @Test
    void limitsSessionLifetime() throws Exception {
        start("connections.max.reauth.ms=700000");
        try (RawClient client = connect()) {
            assertThat(authenticate(client).sessionLifetimeMs()).isEqualTo(700_000);
        }
    }

    @Test
    void issuesAndRemovesDelegationTokensAtConfiguredTimes() throws Exception {
        start(
                "delegation.token.secret.key=secret delegation.token.max.lifetime.ms=900000"
                        + " delegation.token.expiry.time.ms=1 delegation.token.expiry.check.interval.ms=100");
        try (RawClient client = connect()) {
            authenticate(client);
            var token =
                    call(
                            client,
                            Apis.CREATE_DELEGATION_TOKEN,
                            2,
                            new CreateDelegationTokenRequest());

            assertThat(token.maxTimestampMs() - token.issueTimestampMs()).isEqualTo(900_000);
            assertThat(token.expiryTimestampMs() - token.issueTimestampMs()).isEqualTo(1);
            // Once the topic is known, so is the earlier token.
            node.createTopic("later", 1, Map.of());
            node.awaitImage(
                    image -> image.topics().topic("later") != null && image.tokens().isEmpty());
        }
    }

    @Test
    void brokersAuthenticateWithConfiguredMechanisms(@TempDir Path second) throws Exception {
        node =
                secured(node)
                        .with(
                                "listeners",
                                "SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        node.format().start();
        try (var broker =
                secured(node.secondBroker(second))
                        .with("listeners", "SASL_PLAINTEXT://127.0.0.1:0")
                        .format()
                        .start()) {
            var assignment = new CreatableReplicaAssignment().brokerIds(List.of(1, 2));
            node.createTopic(
                    new CreatableTopic()
                            .name("t")
                            .numPartitions(-1)
                            .replicationFactor((short) -1)
                            .assignments(List.of(assignment)));
            broker.awaitImage(image -> image.topics().topic("t") != null);

            assertThat(node.produce("t", 0, 1, null, new byte[1]).errorCode()).isZero();
        }
    }

    /// Only SASL is open to other nodes.
    private static RunningNode secured(RunningNode node) {
        return node.with(
                        "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT")
                .with("security.inter.broker.protocol", "SASL_PLAINTEXT")
                .with("sasl.enabled.mechanisms", "PLAIN")
                .with("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .with("sasl.mechanism.controller.protocol", "PLAIN")
                .with("listener.name.sasl_plaintext.plain.sasl.jaas.config", JAAS)
                .with("listener.name.controller.plain.sasl.jaas.config", JAAS);
    }

    /// Node 1 leads the metadata topic, so broker 2 needs a connection to read it.
    @Test
    void readsRemoteLogMetadataThroughNamedListener(@TempDir Path store, @TempDir Path second)
            throws Exception {
        tiered(node, store).format().start();
        node.awaitImage(image -> image.topics().topic(InternalTopics.REMOTE_LOG_METADATA) != null);
        Predicate<String> isRead = line -> line.contains("__remote_log_metadata_client_2_consumer");

        try (var log = new CapturedLog(LogNames.REQUESTS, Level.FINE);
                var broker = tiered(node.secondBroker(second), store)) {
            broker.with("listeners", "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0")
                    .with("remote.log.metadata.manager.listener.name", "CLIENTS")
                    .format()
                    .start();
            node.createTopic("t", 2, Map.of("remote.storage.enable", "true"));
            RunningCluster.await(
                    "the metadata is read", () -> log.lines().stream().anyMatch(isRead));

            assertThat(log.lines())
                    .filteredOn(isRead)
                    .allMatch(line -> line.contains("\"listener\":\"CLIENTS\""));
        }
    }

    private static RunningNode tiered(RunningNode node, Path store) {
        return node.with("remote.log.storage.system.enable", "true")
                .with("rsm.config.storage.root", store.toString())
                .with("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
                .with(
                        "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT");
    }

    /// The client trusts only the certificate that the factory loads, not that of the keystore.
    @Test
    void servesTlsWithCustomEngines(@TempDir Path keys) throws Exception {
        var authority = new TestAuthority("CN=Vault");
        node.with(
                        "ssl.keystore.location",
                        writeKey(new TestAuthority("CN=Other"), keys.resolve("other.pem")))
                .with(VaultEngines.FILE, writeKey(authority, keys.resolve("vault.pem")))
                .with(
                        "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_SSL,CONTROLLER:PLAINTEXT");
        start("ssl.keystore.type=PEM ssl.engine.factory.class=" + VaultEngines.class.getName());

        try (var client = new RawClient(trusting(authority), node.port("CLIENTS"))) {
            authenticate(client);
        }
    }

    private static String writeKey(TestAuthority authority, Path file) throws IOException {
        TestAuthority.Issued issued = authority.issue("CN=node");
        return Files.writeString(file, issued.keyPem() + issued.certificatePem()).toString();
    }

    private static SocketFactory trusting(TestAuthority authority) throws Exception {
        KeyStore issuers = TestAuthority.keyStore(List.of(), "");
        issuers.setCertificateEntry("authority", authority.certificate());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(issuers);
        var context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    @Test
    void logsSlowRequest() throws Exception {
        start("odradek.slow.request.ms=1");
        try (var log = new CapturedLog(LogNames.REQUESTS, Level.WARNING)) {
            node.createTopic("t", 50, Map.of());
            RunningCluster.await(
                    "the request is logged",
                    () ->
                            log.lines().stream()
                                    .anyMatch(line ->
                                            line.startsWith("Slow request: CREATE_TOPICS")));
        }
    }

    /// This authorizer fails to start for each listener that does not start early.
    @Test
    void startsListenersBeforeAuthorizer() throws Exception {
        start(
                "early.start.listeners=PLAINTEXT,CLIENTS,CONTROLLER authorizer.class.name="
                        + UserAuthorizers.NeverReady.class.getName());
        node.createTopic("t", 1, Map.of());
    }

    @Test
    void closesConnectionOfOldClientWithoutLegacyRequests() throws Exception {
        start("odradek.legacy.requests=false");
        try (RawClient client = connect()) {
            authenticate(client);
            client.send(Apis.LIST_OFFSETS, 0, 1, new ListOffsetsRequest());
            assertThat(client.isClosedByNode()).isTrue();
        }
    }

    /// By default, the registry needs credentials as soon as any listener authenticates.
    @Test
    void servesRegistryWithoutCredentials() throws Exception {
        String url = "http://127.0.0.1:" + ReservedPorts.next();
        start("odradek.registry.anonymous=true odradek.registry.listener=" + url);
        try (var http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create(url + "/schemas/types")).build();
            assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
        }
    }
}
