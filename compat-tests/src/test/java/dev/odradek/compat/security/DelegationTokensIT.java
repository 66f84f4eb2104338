package dev.odradek.compat.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.TokenNames;
import dev.odradek.compat.harness.Transcript;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Delegation tokens are created and expired as in Apache Kafka, and are valid for authentication
/// on every node.
@Tag("long")
class DelegationTokensIT {
    private static final Kind KIND = Kind.underTest();
    private static final String TOPIC = "orders";
    private static final long TIMEOUT_SECONDS = 30;
    private static final SaslLogin ADMIN = user("admin");
    private static final SaslLogin ANN = user("ann");
    private static final SaslLogin BEN = user("ben");
    private static final SaslLogin CAT = user("cat");

    private static SaslLogin user(String name) {
        return new SaslLogin("SCRAM-SHA-512", name, name + "-secret");
    }

    /// Returns a cluster in which clients must authenticate, and only the administrator and the
    /// nodes have permissions.
    private static Cluster cluster(String name, Shape.Role... roles) {
        Map<String, String> settings = new HashMap<>();
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512");
        for (String mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
            var login = new SaslLogin(mechanism, "", "");
            settings.put(login.setting("PLAINTEXT"), login.jaas(Map.of()));
        }
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS;User:admin");
        settings.put("delegation.token.secret.key", "secret-of-the-cluster");
        return Cluster.create(name, new Shape(List.of(roles), Shape.Voters.DYNAMIC), settings);
    }

    private static Admin admin(Member at) {
        return Clients.of(at.node().bootstrap()).with(ADMIN.settings()).admin();
    }

    /// The users, as arguments of `kafka-storage.sh format`.
    private static String[] users() {
        return Stream.of(ADMIN, ANN, BEN, CAT)
                .flatMap(user -> user.addScram().stream())
                .toArray(String[]::new);
    }

    private static void createTopic(Member at) throws Exception {
        try (Admin admin = admin(at)) {
            var topic = new NewTopic(TOPIC, Optional.of(1), Optional.empty());
            admin.createTopics(List.of(topic)).all().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private static DelegationToken createToken(Member at) throws Exception {
        try (Admin admin = admin(at)) {
            return admin.createDelegationToken()
                    .delegationToken()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    /// Waits until a node knows a token that was created on another node.
    private static void awaitKnown(Member at, DelegationToken token) {
        try (Admin admin = admin(at)) {
            Await.within(Duration.ofSeconds(TIMEOUT_SECONDS))
                    .until(
                            at + " knows the token",
                            () ->
                                    admin.describeDelegationToken()
                                            .delegationTokens()
                                            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                            .contains(token));
        }
    }

    private static SaslLogin login(String mechanism, DelegationToken token) {
        return new SaslLogin(
                mechanism, token.tokenInfo().tokenId(), token.hmacAsBase64String(), true);
    }

    /// Produces a record, which only the administrator is authorized to do, and returns its offset.
    private static long produce(Member at, SaslLogin login) throws Exception {
        try (var producer =
                Clients.of(at.node().bootstrap()).with(login.settings()).textProducer()) {
            return producer.send(new ProducerRecord<>(TOPIC, "hello"))
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .offset();
        }
    }

    private static void assertRejected(Member at, SaslLogin login) {
        assertThatThrownBy(() -> produce(at, login))
                .hasRootCauseInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining("due to invalid credentials with SASL mechanism");
    }

    @Test
    void createsUsesAndExpiresTokensLikeKafka() throws Exception {
        try (Cluster cluster = cluster("tokens", Shape.Role.COMBINED, Shape.Role.BROKER)) {
            cluster.of(KIND).format(users()).start();
            Member first = cluster.member(1);
            Member second = cluster.member(2);
            createTopic(second);

            DelegationToken token = createToken(second);
            awaitKnown(first, token);
            SaslLogin login = login("SCRAM-SHA-256", token);
            assertThat(produce(first, login)).isEqualTo(0);
            assertThat(produce(second, login("SCRAM-SHA-512", token))).isEqualTo(1);
            assertRejected(first, login.wrong());
            expireToken(first, token);
            assertRejected(first, login);

            replay(cluster);
        }
    }

    private static void expireToken(Member at, DelegationToken token) throws Exception {
        try (Admin admin = admin(at)) {
            admin.expireDelegationToken(
                            token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1))
                    .expiryTimestamp()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private static void replay(Cluster cluster) throws IOException {
        Node node = cluster.member(1).node();
        var names = new TokenNames(node.directory());
        List.of(ADMIN, ANN, BEN, CAT).forEach(names::with);
        new Transcript(node, node.bootstrap(), "", (_, line) -> names.named(line), names::expand)
                .replay(Transcript.folder("token-transcripts").resolve("tokens.txt"));
    }

    @Test
    void tokensSurviveSwitchBetweenImplementations() throws Exception {
        try (Cluster cluster = cluster("token-directory", Shape.Role.COMBINED)) {
            cluster.of(KIND).format(users()).start();
            Member node = cluster.member(1);
            createTopic(node);
            SaslLogin first = login("SCRAM-SHA-512", createToken(node));

            node.stop().become(Kind.KAFKA).start();
            assertThat(produce(node, first)).isEqualTo(0);
            SaslLogin second = login("SCRAM-SHA-512", createToken(node));

            node.stop().become(KIND).start();
            assertThat(produce(node, first)).isEqualTo(1);
            assertThat(produce(node, second)).isEqualTo(2);
        }
    }
}
