package dev.odradek.base.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
    @Test
    void parsesEveryKindOfValue() {
        assertThat(
                        Json.object(
                                " {\"a\": [1, -2.5e1, true, null], \"b\": {\"c\": \"\\u00e4\\n\"}} "))
                .isEqualTo(
                        Map.of("a", List.of(1L, -25.0, true, Json.NULL), "b", Map.of("c", "ä\n")));
    }

    @Test
    void keepsIntegersExact() {
        assertThat(Json.object("{\"a\":[9223372036854775807,9223372036854775808]}"))
                .containsEntry("a", List.of(Long.MAX_VALUE, BigInteger.TWO.pow(63)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{",
                "{\"a\"",
                "{\"a\":",
                "{\"a\":[",
                "{\"a\":[1}",
                "{\"a\":1,}",
                "{} {}",
                "{\"a\":01}",
                "{\"a\":+1}",
                "{\"a\":1.}",
                "{\"a\":\"\n\"}",
                "{\"a\":secret}"
            })
    void rejectsMalformedTextWithoutQuotingIt(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Json.object(text))
                .withMessageMatching("unexpected JSON at character \\d+");
    }

    @Test
    void limitsNestingAndNumbers() {
        assertThat(Json.object(nested(255))).containsKey("a");
        for (String text : List.of(nested(256), "{\"a\":" + "9".repeat(1001) + "}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Json.object(text))
                    .withMessageContaining("nested too deeply");
        }
    }

    private static String nested(int arrays) {
        return "{\"a\":" + "[".repeat(arrays) + "]".repeat(arrays) + "}";
    }
}
