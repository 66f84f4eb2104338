package dev.odradek.compat.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.clients.programs.Produce;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.OidcProvider;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Clients and nodes obtain tokens from a third-party OpenID Connect provider with Kafka's own
/// login classes, and authenticate with them.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OAuthIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final String KAFKA_OAUTH_PACKAGE =
            "org.apache.kafka.common.security.oauthbearer.";
    private static final String ALLOWED_FILES = "org.apache.kafka.sasl.oauthbearer.allowed.files";
    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String TOKENS = "TOKENS";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final OidcProvider provider = OidcProvider.start(Home.work().resolve("oidc-provider"));
    private final Node node = Node.create("oauth", settings());

    private Map<String, String> settings() {
        var settings =
                new HashMap<>(provider.validatorSettings("listener.name.tokens.oauthbearer.sasl."));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT," + TOKENS + ":SASL_PLAINTEXT");
        return settings;
    }

    @BeforeAll
    void start() {
        System.setProperty(ALLOWED, provider.tokenUrl());
        node.environment("JAVA_TOOL_OPTIONS", "-D" + ALLOWED + "=" + provider.keysUrl());
        node.format(KIND).start(KIND);
    }

    @AfterAll
    void stop() {
        System.clearProperty(ALLOWED);
        node.close();
        provider.close();
    }

    @Test
    void authenticatesClientWithProviderToken() {
        assertThat(produce("orders", "orders-secret")).containsEntry("acknowledged", "1");
    }

    @Test
    void wrongSecretGetsNoToken() {
        assertThatThrownBy(() -> produce("orders", "wrong"))
                .isInstanceOf(KafkaException.class)
                .hasStackTraceContaining("401");
    }

    @Test
    void rejectsTokenForAnotherAudience() {
        assertThatThrownBy(() -> produce("stranger", "stranger-secret"))
                .hasCauseInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining("{\"status\":\"invalid_token\"}");
    }

    /// The first token that is signed with a new key is rejected, and makes the broker fetch the
    /// keys again.
    @Test
    void picksUpRotatedProviderKeys() {
        assertThat(produce("orders", "orders-secret")).containsEntry("acknowledged", "1");

        provider.changeKeys();

        Await.within(TIMEOUT)
                .showing(node.process()::printed)
                .until("the new keys are accepted", () -> outcome(), "acknowledged"::equals);
    }

    /// An Odradek node and an Apache Kafka node with the same properties sign their own assertions
    /// and replicate from each other.
    @Tag("long")
    @Test
    void nodesGetTokensForAssertions() {
        String prefix = "listener.name.brokers.oauthbearer.sasl.";
        String assertion = prefix + "oauthbearer.assertion.";
        var settings = new HashMap<>(provider.validatorSettings(prefix));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:SASL_PLAINTEXT");
        settings.put("sasl.mechanism.inter.broker.protocol", "OAUTHBEARER");
        settings.put(
                prefix + "login.callback.handler.class",
                KAFKA_OAUTH_PACKAGE + "OAuthBearerLoginCallbackHandler");
        settings.put(prefix + "oauthbearer.token.endpoint.url", provider.tokenUrl());
        settings.put(assertion + "private.key.file", provider.nodesKey().toString());
        settings.put(assertion + "claim.iss", "nodes");
        settings.put(assertion + "claim.sub", "nodes");
        settings.put(assertion + "claim.aud", provider.issuer());
        settings.put(assertion + "claim.jti.include", "true");
        String allowed =
                "-D%s=%s,%s -D%s=%s"
                        .formatted(
                                ALLOWED,
                                provider.tokenUrl(),
                                provider.keysUrl(),
                                ALLOWED_FILES,
                                provider.nodesKey());
        try (Cluster cluster = Cluster.create("oauth-nodes", Shape.combined(2), settings)) {
            cluster.members()
                    .forEach(member -> member.node().environment("JAVA_TOOL_OPTIONS", allowed));
            cluster.of(KIND, Node.Kind.KAFKA).format().start();
            var topics = new Topics(cluster.bootstrap());
            topics.create("replicated", 4, Map.of());
            assertThat(topics.leaders("replicated")).hasSize(2);

            assertThat(new Produce().apply(task(cluster.bootstrap(), "replicated", 4)))
                    .containsEntry("acknowledged", "4");
        }
    }

    private String outcome() {
        try {
            produce("orders", "orders-secret");
            return "acknowledged";
        } catch (IllegalStateException e) {
            assertThat(e).hasCauseInstanceOf(SaslAuthenticationException.class);
            return "refused";
        }
    }

    private Map<String, String> produce(String client, String secret) {
        Properties task = task(node.bootstrap(TOKENS), "by-token", 1);
        task.put("security.protocol", "SASL_PLAINTEXT");
        task.put("sasl.mechanism", "OAUTHBEARER");
        task.put("sasl.jaas.config", KAFKA_OAUTH_PACKAGE + "OAuthBearerLoginModule required;");
        task.put(
                "sasl.login.callback.handler.class",
                KAFKA_OAUTH_PACKAGE + "OAuthBearerLoginCallbackHandler");
        task.put("sasl.oauthbearer.token.endpoint.url", provider.tokenUrl());
        task.put("sasl.oauthbearer.client.credentials.client.id", client);
        task.put("sasl.oauthbearer.client.credentials.client.secret", secret);
        return new Produce().apply(task);
    }

    /// Returns a task that produces one record to each partition.
    private static Properties task(String bootstrap, String topic, int partitions) {
        var task = new Properties();
        task.put("bootstrap.servers", bootstrap);
        task.put("topic", topic);
        task.put("from", "0");
        task.put("count", Integer.toString(partitions));
        task.put("partitions", Integer.toString(partitions));
        task.put("max.block.ms", "20000");
        return task;
    }
}
