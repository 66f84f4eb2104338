package dev.odradek.broker.security.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Accepted;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Rejected;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that clients get the same results and error messages as from Kafka's PLAIN server.
class PlainServerTest {
    private static final Map<String, String> OPTIONS =
            Map.of(
                    "username", "broker",
                    "password", "broker-secret",
                    "user_alice", "alice-secret",
                    "user_jörg", "grün",
                    "user_nobody", "");

    private static final PlainServer SERVER =
            new PlainServer(
                    List.of(
                            new JaasEntry(JaasEntry.Module.SCRAM, Map.of("user_eve", "eve")),
                            new JaasEntry(JaasEntry.Module.PLAIN, OPTIONS)));

    /// `|` represents the NUL separator.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "|alice|alice-secret",
                "alice|alice|alice-secret",
                "|jörg|grün",
                "bob|alice|alice-secret",
                "|alice|wrong",
                "|alice|alice-secret2",
                "|ghost|alice-secret",
                "|broker|broker-secret",
                "|eve|eve",
                "|nobody|",
                "|nobody|x",
                "|alice|",
                "||alice-secret",
                "||",
                "|",
                "",
                "alice",
                "|alice|alice-secret|",
                "|a|b|c|d",
            })
    void outcomeMatchesKafka(String text) {
        byte[] token = text.replace('|', '\0').getBytes(UTF_8);

        String ours =
                switch (SERVER.next(token)) {
                    case Accepted accepted -> accepted.principal().name();
                    case Rejected rejected -> "rejected: " + rejected.errorMessage();
                    case ServerExchange.Challenge _ -> "a challenge";
                };

        assertThat(ours).isEqualTo(kafkaOutcome(token));
    }

    private static String kafkaOutcome(byte[] token) {
        var users = new PlainServerCallbackHandler();
        users.configure(
                Map.of(),
                "PLAIN",
                List.of(
                        new AppConfigurationEntry(
                                PlainLoginModule.class.getName(),
                                AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
                                OPTIONS)));
        var server = new PlainSaslServer(users);
        try {
            server.evaluateResponse(token);
            return server.getAuthorizationID();
        } catch (SaslAuthenticationException e) {
            return "rejected: " + e.getMessage();
        }
    }
}
