package dev.odradek.broker.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.record.Murmur2;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests how the console parses input values and renders output values.
class ConsoleValuesTest {
    @Test
    void keyHashMatchesKafkaProducer() {
        var random = new Random(7);
        for (int length = 0; length < 40; length++) {
            byte[] key = new byte[length];
            random.nextBytes(key);
            assertThat(Murmur2.murmur2(key)).isEqualTo(Utils.murmur2(key));
        }
    }

    @Test
    void errorNamesInvalidField() {
        Input input = Input.of("{\"n\":5000000000,\"s\":\"x\",\"l\":[1],\"o\":{\"a\":null}}");
        assertThat(input.number("n", 0, Long.MAX_VALUE)).isEqualTo(5_000_000_000L);
        assertThat(input.settings("o")).containsOnlyKeys("a");
        assertThat(input.numbers("l")).containsExactly(1);
        for (Runnable invalid :
                List.<Runnable>of(
                        () -> input.number("n", 0, 10),
                        () -> input.number("s", 0, 10),
                        () -> input.text("n"),
                        () -> input.text("none"),
                        () -> input.flag("s"),
                        () -> input.texts("l"),
                        () -> input.objects("l"),
                        () -> input.object("s"))) {
            assertThatThrownBy(invalid::run)
                    .isInstanceOf(ConsoleException.class)
                    .hasMessageMatching("(n|s|l|none) (must be|is missing).*");
        }
    }

    @Test
    void paginatesLists() {
        var names = List.of("a", "b", "c", "d", "e");
        var first = new Listing("", null, 2, null, false).page(names, each -> each, each -> each);
        assertThat(first).isEqualTo(page(5, List.of("a", "b"), "b"));
        // The last item of the previous page may have been deleted.
        var next = new Listing("", "bb", 2, null, false).page(names, each -> each, each -> each);
        assertThat(next).isEqualTo(page(5, List.of("c", "d"), "d"));
        var last = new Listing("", "d", 2, null, false).page(names, each -> each, each -> each);
        assertThat(last).isEqualTo(page(5, List.of("e"), null));
        assertThat(new Listing("", "z", 2, null, false).page(names, each -> each, each -> each))
                .isEqualTo(page(5, List.of(), null));
        assertThat(new Listing("", "4", 2, null, false).pageByIndex(names, each -> each))
                .isEqualTo(page(5, List.of("e"), null));
        assertThatThrownBy(
                        () -> new Listing("", "x", 2, null, false).pageByIndex(names, each -> each))
                .isInstanceOf(ConsoleException.class);
    }

    private static JsonObject page(int total, List<String> items, @Nullable String next) {
        return new JsonObject().with("total", total).with("items", items).with("next", next);
    }
}
