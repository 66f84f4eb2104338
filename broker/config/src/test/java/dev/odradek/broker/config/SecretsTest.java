package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SecretsTest {
    private final Secrets secrets = new Secrets();

    @Test
    void hidesPasswordsOfSettingsPluginsAndJaasEntries() {
        secrets.addAll(
                Map.of(
                        "listener.name.external.ssl.key.password", "one!",
                        "vault.token", "two",
                        "sasl.jaas.config",
                                "Module required username=\"alice\" password=\"three 3\" user_bob=four;"));

        assertThat(secrets.hide("alice: one! 'two', three 3, four."))
                .isEqualTo("alice: [hidden] '[hidden]', [hidden], [hidden].");
    }

    @Test
    void doesNotRevealPasswordByGarblingOtherWords() {
        secrets.addAll(Map.of("ssl.key.password", "kafka"));

        assertThat(secrets.hide("/etc/kafka/a kafka.Kafka kafka-storage.sh"))
                .doesNotContain("hidden");
    }

    @Test
    void showsVariableInsteadOfItsValue() {
        secrets.addVariables(Map.of("a", "${env:A}"), Map.of("a", "hush"));

        assertThat(secrets.hide("Invalid value hush")).isEqualTo("Invalid value ${env:A}");
    }

    @Test
    void hidesKeyWhoseLinesWereJoined() {
        secrets.addAll(Map.of("ssl.keystore.key", "BEGIN\n  MIIE\nEND\n"));

        assertThat(secrets.hide("Bad key BEGIN MIIE END, or BEGIN\n  MIIE\nEND"))
                .isEqualTo("Bad key [hidden], or [hidden]");
    }
}
