package dev.odradek.broker.plugin.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.peer.PeerAuthenticator;
import dev.odradek.broker.security.sasl.Sasl;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.mechanism.CompletedSaslServer;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.oauth.BearerToken;
import dev.odradek.broker.security.sasl.scram.OldScramClient;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Principal;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.example.CustomTokens;
import org.example.UserLogins;
import org.example.VaultCredentials;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests authentication through Kafka's own SASL classes, combined with custom classes.
class KafkaSaslTest {
    private static final String LISTENER_PREFIX = "listener.name.clients.";

    private static KafkaSasl sasl(Map<String, String> settings) {
        return new KafkaSasl(SaslNode.config(settings));
    }

    @Test
    void marksPrincipalAuthenticatedByDelegationToken() {
        String scram = LISTENER_PREFIX + "scram-sha-256.sasl.";
        try (KafkaSasl sasl =
                sasl(
                        Map.of(
                                scram + "server.callback.handler.class",
                                UserLogins.Tokens.class.getName(),
                                scram + "jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required"
                                        + " username=token password=hmac tokenauth=true;"))) {
            ServerExchange server = sasl.server("CLIENTS", "SCRAM-SHA-256").begin();
            var client = sasl.client("CLIENTS", "SCRAM-SHA-256").begin("localhost");

            var first = (PeerAuthenticator.Step.Send) client.next(new byte[0]);
            var challenge = (ServerExchange.Challenge) server.next(first.token());
            var proof = (PeerAuthenticator.Step.Send) client.next(challenge.token());
            var accepted = (ServerExchange.Accepted) server.next(proof.token());

            assertThat(accepted.principal()).isEqualTo(new Principal("User", "ann"));
            assertThat(accepted.principal().isByToken()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, secret, CS, true",
        "true, secret, CCS, true",
        "true, wrong, CCS, false",
        "true, secret, CC, false",
        "true, secret, xCS, false",
        "false, secret, CCS, false"
    })
    void customScramHandlerServesOldLibrdkafka(
            String legacy, String password, String nonce, boolean isAccepted) {
        String scram = LISTENER_PREFIX + "scram-sha-256.sasl.";
        try (KafkaSasl sasl =
                sasl(
                        Map.of(
                                "odradek.legacy.requests",
                                legacy,
                                scram + "server.callback.handler.class",
                                UserLogins.Passwords.class.getName(),
                                scram + "jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required;"))) {
            ServerExchange server = sasl.server("CLIENTS", "SCRAM-SHA-256").begin();

            assertThat(
                            OldScramClient.exchange(
                                    OldScramClient.to(server),
                                    ScramMechanism.SHA_256,
                                    "ann",
                                    password,
                                    nonce))
                    .startsWith(isAccepted ? "v=" : "rejected");
            assertThat(server.hasRepeatedNonce()).isEqualTo(isAccepted && nonce.equals("CCS"));
        }
    }

    @Test
    void kerberosServerUsesServicePrincipalFromCustomLogin() {
        var tickets = new UserLogins.Tickets();
        Security.insertProviderAt(tickets, 1);
        String gssapi = LISTENER_PREFIX + "gssapi.sasl.";
        try (KafkaSasl sasl =
                sasl(
                        Map.of(
                                gssapi + "login.class",
                                UserLogins.Kerberos.class.getName(),
                                gssapi + "jaas.config",
                                "com.sun.security.auth.module.Krb5LoginModule required;"))) {
            ServerExchange server = sasl.server("CLIENTS", "GSSAPI").begin();

            var accepted =
                    (ServerExchange.Accepted)
                            server.next("ann@HOME".getBytes(StandardCharsets.UTF_8));

            assertThat(accepted.token()).asString().isEqualTo("broker/node1.home");
            assertThat(accepted.principal()).isEqualTo(new Principal("User", "ann@HOME"));
            int before = UserLogins.Tickets.disposed;
            server.dispose();
            assertThat(UserLogins.Tickets.disposed).isEqualTo(before + 1);
        } finally {
            Security.removeProvider(tickets.getName());
        }
    }

    private static KafkaSasl oauth(String options, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put(
                SaslNode.OAUTH_PREFIX + "sasl.jaas.config",
                SaslNode.OAUTH_PACKAGE + "OAuthBearerLoginModule required " + options + ";");
        return sasl(all);
    }

    private static String firstMessage(KafkaSasl sasl) {
        var step = sasl.client("CLIENTS", "OAUTHBEARER").begin("localhost").next(new byte[0]);
        return new String(((PeerAuthenticator.Step.Send) step).token(), StandardCharsets.UTF_8);
    }

    private static ServerExchange.Outcome present(KafkaSasl sasl, String message) {
        return sasl.server("CLIENTS", "OAUTHBEARER")
                .begin()
                .next(message.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void callsCustomRetrieverAndValidator() {
        try (KafkaSasl sasl =
                oauth(
                        "",
                        Map.of(
                                "sasl.oauthbearer.jwt.retriever.class",
                                CustomTokens.Retriever.class.getName(),
                                SaslNode.OAUTH_PREFIX + "sasl.oauthbearer.jwt.validator.class",
                                CustomTokens.NoGuests.class.getName()))) {
            String message = firstMessage(sasl);
            String guest = message.replace(CustomTokens.of("retrieved"), CustomTokens.of("guest"));

            assertThat(((ServerExchange.Accepted) present(sasl, message)).principal().name())
                    .isEqualTo("retrieved");
            ServerExchange rejected = sasl.server("CLIENTS", "OAUTHBEARER").begin();
            var error =
                    (ServerExchange.Challenge)
                            rejected.next(guest.getBytes(StandardCharsets.UTF_8));
            assertThat(error.token()).asString().contains("invalid_token");
            assertThat(rejected.pendingFailure()).contains("invalid_token");
        }
    }

    @Test
    void rejectsMessageThatOverflowsTheStackOfKafkasParser() {
        String validator = CustomTokens.NoGuests.class.getName();
        try (KafkaSasl sasl =
                oauth("", Map.of("sasl.oauthbearer.jwt.validator.class", validator))) {
            assertThat(present(sasl, "n,a=" + "a".repeat(400_000)))
                    .isInstanceOf(ServerExchange.Rejected.class);
        }
    }

    @Test
    void issuesUnsecuredTokensFromJaasOptions() {
        try (KafkaSasl sasl =
                oauth(
                        "unsecuredLoginStringClaim_sub=node unsecuredLoginExtension_zone=east",
                        Map.of())) {
            assertThat(firstMessage(sasl))
                    .startsWith("n,,\1auth=Bearer ey")
                    .endsWith(".\1zone=east\1\1");
        }
    }

    @Test
    void sendsPasswordFromCustomClientHandler() {
        Map<String, String> settings =
                Map.of(
                        "sasl.client.callback.handler.class",
                        VaultCredentials.class.getName(),
                        LISTENER_PREFIX + "plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=node password=other;");

        assertThat(firstMessageOfNode("PLAIN", settings)).isEqualTo("\0node\0vault-password");
    }

    @Test
    void sendsTokenFromCustomLoginHandler() {
        Map<String, String> settings =
                Map.of(
                        SaslNode.OAUTH_PREFIX + "sasl.login.callback.handler.class",
                        VaultCredentials.class.getName(),
                        SaslNode.OAUTH_PREFIX + "sasl.jaas.config",
                        SaslNode.OAUTH_PACKAGE + "OAuthBearerLoginModule required;");

        assertThat(firstMessageOfNode("OAUTHBEARER", settings)).contains("auth=Bearer vault-token");
    }

    /// Lets the node choose between its built-in mechanism and Kafka's classes.
    private static String firstMessageOfNode(String mechanism, Map<String, String> settings) {
        var clock = new SimClock();
        var tasks = new SimTasks(clock, new Random(1));
        var step = new CompletableFuture<PeerAuthenticator.Step>();
        try (KafkaSasl custom = sasl(settings);
                var node =
                        new Sasl(
                                SaslNode.config(settings),
                                new RealDisk(),
                                clock,
                                tasks,
                                () -> 1,
                                new Random(1),
                                "cluster",
                                () -> ClusterImage.EMPTY,
                                custom,
                                _ -> null,
                                _ -> {})) {
            node.login(SaslNode.LISTENER, mechanism)
                    .begin(new PeerAddress("localhost", 9092))
                    .next(new byte[0], step::complete);
            tasks.runDue();
        }
        return new String(
                ((PeerAuthenticator.Step.Send) step.resultNow()).token(), StandardCharsets.UTF_8);
    }

    @Test
    void refusesToStartWithMissingLoginClass() {
        String missing = SaslNode.OAUTH_PACKAGE + "Missing";
        try (KafkaSasl sasl =
                oauth("", Map.of(SaslNode.OAUTH_PREFIX + "sasl.login.class", missing))) {
            assertThatThrownBy(() -> sasl.saslServer("CLIENTS", "OAUTHBEARER"))
                    .isInstanceOf(InvalidSettingException.class)
                    .hasMessageContaining(missing);
        }
    }

    @Test
    void principalBuildersSeeDelegationTokens() {
        assertThat(
                        SaslServers.of("SCRAM-SHA-256", null, new Principal("User", "ann", true))
                                .getNegotiatedProperty("tokenauth"))
                .isEqualTo("true");
        assertThat(
                        SaslServers.of("SCRAM-SHA-256", null, new Principal("User", "ann"))
                                .getNegotiatedProperty("tokenauth"))
                .isNull();
    }

    @Test
    void principalBuildersSeeBearerTokenAsKafkaType() {
        var token = new BearerToken("a.b.c", "ann", Set.of("mail"), 1L, 2L);
        var builtIn =
                new CompletedSaslServer(
                        "OAUTHBEARER", "ann", Map.of(CompletedSaslServer.TOKEN, token));

        assertThat(
                        SaslServers.of("OAUTHBEARER", builtIn, new Principal("User", "ann"))
                                .getNegotiatedProperty("OAUTHBEARER.token"))
                .isInstanceOfSatisfying(
                        OAuthBearerToken.class,
                        seen ->
                                assertThat(
                                                new BearerToken(
                                                        seen.value(),
                                                        seen.principalName(),
                                                        seen.scope(),
                                                        seen.startTimeMs(),
                                                        seen.lifetimeMs()))
                                        .isEqualTo(token));
    }
}
