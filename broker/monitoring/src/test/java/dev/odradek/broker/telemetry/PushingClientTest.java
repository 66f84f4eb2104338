package dev.odradek.broker.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PushingClientTest {
    @ParameterizedTest
    @CsvSource({
        "2001:db8:0:.*, true",
        "2001:DB8::01, true",
        "2001:db8::.*, true",
        "::1|2001:db8::1, true",
        "2001:db8::2, false",
        "(?!2001:db8:0:0).*, false"
    })
    void matchesSourceAddressInTheSpellingOfThePattern(String pattern, boolean isMatch) {
        var client =
                new PushingClient(
                        Uuid.ZERO, "id", new ClientSoftware("a", "1"), "2001:db8:0:0:0:0:0:1", 1);

        assertThat(client.matches(Map.of("client_source_address", Pattern.compile(pattern))))
                .isEqualTo(isMatch);
    }
}
