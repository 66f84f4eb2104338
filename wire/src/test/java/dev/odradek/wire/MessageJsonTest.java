package dev.odradek.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Message;
import dev.odradek.wire.json.JsonText;
import dev.odradek.wire.json.MessageJson;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that the JSON form of requests and responses matches Kafka's request log, except that
/// secrets are hidden.
class MessageJsonTest {
    private static final int ROUNDS = 4;
    private static final String SECRETS =
            "\"(hmac|salt|saltedPassword|authBytes|requestPrincipal)\":(?:\"[^\"]*\"|null)";

    static List<MessagePair> messages() {
        return MessagePair.all().stream()
                .filter(pair -> pair.toString().matches("(?!ConsumerProtocol).*(Request|Response)"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void jsonMatchesKafka(MessagePair pair) throws ReflectiveOperationException {
        Class<?> converter = Class.forName(pair.theirs().getName() + "JsonConverter");
        Method write = converter.getMethod("write", pair.theirs(), short.class, boolean.class);
        for (int round = 0; round < ROUNDS; round++) {
            long seed = pair.toString().hashCode() * 3000L + round;
            for (short version = pair.lowest(); version <= pair.highest(); version++) {
                Message ours = pair.newOurs();
                var theirs = pair.newTheirs();
                new TwinFiller(new Random(seed), false).fill(ours, theirs, pair.schema(version));

                String expected = write.invoke(null, theirs, version, false).toString();
                assertThat(json(pair, ours, version))
                        .as("%s v%d seed %d", pair, version, seed)
                        .isEqualTo(expected.replaceAll(SECRETS, "\"$1\":\"[hidden]\""));
            }
        }
    }

    private static String json(MessagePair pair, Message message, short version) {
        var text = new JsonText();
        if (pair.toString().endsWith("Request")) {
            MessageJson.request(message, version, text);
        } else {
            MessageJson.response(message, version, text);
        }
        return text.toString();
    }

    @Test
    void escapesText() {
        assertThat(new JsonText().open().field("a\"\\", "\n\u0001é\t").close())
                .hasToString("{\"a\\\"\\\\\":\"\\n\\u0001é\\t\"}");
    }
}
