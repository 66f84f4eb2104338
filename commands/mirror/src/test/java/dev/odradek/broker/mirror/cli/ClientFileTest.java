package dev.odradek.broker.mirror.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.net.PeerAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientFileTest {
    @Test
    void readsBootstrapServersWithSpacesAndATrailingComma() {
        assertThat(file(Map.of("bootstrap.servers", "a:1 , SSL://b:2, ")).bootstrap())
                .containsExactly(new PeerAddress("a", 1), new PeerAddress("b", 2));
    }

    @ParameterizedTest
    @CsvSource({"' ', is not set", "a, must be a list of HOST:PORT"})
    void rejectsBadBootstrapServers(String value, String message) {
        assertThatThrownBy(file(Map.of("bootstrap.servers", value))::bootstrap)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.truststore.locaton, ca.crt, 'sets ssl.truststore.locaton, which'",
        "sasl.username, me, 'sets sasl.username, which'",
        "ssl.key.password, ${file:secrets:key}, unresolved variable in ssl.key.password"
    })
    void warnsOfLikelyMistakesWithoutShowingValues(String name, String value, String warning) {
        assertThat(file(Map.of("security.protocol", "SASL_SSL", name, value)).warnings())
                .singleElement()
                .asString()
                .contains(warning)
                .doesNotContain(value + " ");
    }

    @Test
    void warnsOfAMissingProtocol() {
        assertThat(
                        file(Map.of(
                                        "sasl.mechanism",
                                        "PLAIN",
                                        "sasl.jaas.config",
                                        "",
                                        "linger.ms",
                                        "5"))
                                .warnings())
                .singleElement()
                .asString()
                .contains("old.properties does not set security.protocol");
    }

    private static ClientFile file(Map<String, String> settings) {
        return new ClientFile(Path.of("old.properties"), settings);
    }
}
