package dev.odradek.broker.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.console.decode.Decoded;
import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests which records a search selects.
class RecordFilterTest {
    private static final Decoding REVERSING =
            new Decoding() {
                @Override
                public @Nullable Decoded key(byte[] key) {
                    return new Decoded(Decoded.UNKNOWN_FORMAT, 1, null, "no such schema");
                }

                @Override
                public Decoded value(byte @Nullable [] key, byte[] value) {
                    String reversed =
                            new StringBuilder(new String(value, StandardCharsets.UTF_8))
                                    .reverse()
                                    .toString();
                    return new Decoded("Reversed", 2, '"' + reversed + '"', null);
                }
            };

    private final SimClock clock = new SimClock();

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static boolean finds(ByteMatcher matcher, String text) {
        byte[] bytes = utf8("[" + text + "]");
        return matcher.isFoundIn(bytes, 1, bytes.length - 1);
    }

    private RecordSelector selector(Map<String, Object> input, Decoding decoding) {
        return new RecordSelector(
                RecordFilter.parse(new Input(input), new Deadline(clock, 1)),
                decoding,
                RecordData.SHOWN_BYTES_MAX);
    }

    private static @Nullable RecordContent select(
            RecordSelector selector, String value, EncodedHeaders headers) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE);
                var cursor = new RecordCursor(Long.MAX_VALUE)) {
            builder.append(0, 0, utf8("order-7"), utf8(value), headers);
            builder.finish();
            assertThat(cursor.open(new RecordBatchView().wrap(batch, 0)).next()).isTrue();
            return selector.select(cursor);
        }
    }

    @Test
    void textMatcherAgreesWithStringContains() {
        var random = new Random(1);
        int[] alphabet = "aAbBäÄяЯ€😀[]".codePoints().toArray();
        IntFunction<String> text =
                length ->
                        new String(
                                random.ints(length, 0, alphabet.length)
                                        .map(i -> alphabet[i])
                                        .toArray(),
                                0,
                                length);
        for (int i = 0; i < 20_000; i++) {
            String term = text.apply(random.nextInt(1, 4));
            String data = text.apply(random.nextInt(30));
            assertThat(finds(new TextMatcher(term, true), data))
                    .as("%s in %s", term, data)
                    .isEqualTo(data.contains(term));
            assertThat(finds(new TextMatcher(term, false), data))
                    .as("%s in %s", term, data)
                    .isEqualTo(
                            data.toLowerCase(Locale.ROOT).contains(term.toLowerCase(Locale.ROOT)));
        }
    }

    @Test
    void patternMatchesCharactersWithinItsBounds() {
        var matcher = new PatternMatcher("^ä.\\d{2}$", false, new Deadline(clock, 1));
        assertThat(finds(matcher, "Ä€42")).isTrue();
        assertThat(finds(matcher, "Ä€421")).isFalse();
        assertThat(finds(new PatternMatcher("ä", true, new Deadline(clock, 1)), "Ä")).isFalse();
        assertThat(
                        new PatternMatcher("b+", true, new Deadline(clock, 1))
                                .isFoundIn(new byte[] {-1, 'b', -61}, 0, 3))
                .isTrue();
    }

    @Test
    void abandonsPatternAfterDeadline() {
        var matcher = new PatternMatcher("a*[b]", true, new Deadline(clock, 0));
        assertThatThrownBy(() -> finds(matcher, "a".repeat(100_000)))
                .hasMessageContaining("takes too long");
    }

    @Test
    void rejectsInvalidInput() {
        Map.<Map<String, Object>, String>of(
                        Map.of("text", "(", "regex", true),
                                "RE2 pattern was rejected: missing closing )",
                        Map.of("text", "((a{1000}){1000}){1000}", "regex", true),
                                "too many repetitions",
                        Map.of("text", "((a{1000})(?i){1000})(?i){1000}", "regex", true),
                                "too many repetitions",
                        Map.of("text", "a", "in", "everything"), "in must be",
                        Map.of("text", "a".repeat(257)), "at most 256 characters")
                .forEach((input, message) ->
                        assertThatThrownBy(() -> selector(input, Decoding.NONE))
                                .isInstanceOf(ConsoleException.class)
                                .hasMessageContaining(message));
    }

    @Test
    void searchesOnlyTheRequestedPart() {
        var headers = new EncodedHeaders().addBytes("empty", null).add("trace", "abc");
        Map.of("ORDER", "key", "paid", "value", "trace", "headers", "abc", "headers")
                .forEach((text, part) -> {
                    for (String scope : List.of("all", "key", "value", "headers")) {
                        RecordContent content =
                                select(
                                        selector(Map.of("text", text, "in", scope), Decoding.NONE),
                                        "paid",
                                        headers);
                        assertThat(content == null ? 0 : content.headers().size())
                                .as("%s in %s", text, scope)
                                .isEqualTo(scope.equals("all") || scope.equals(part) ? 2 : 0);
                    }
                });
    }

    @Test
    void searchesBeyondWhatIsDisplayed() {
        RecordSelector selector = selector(Map.of("text", "needle"), Decoding.NONE);
        assertThat(
                        select(
                                selector,
                                "x".repeat(2 * RecordData.SHOWN_BYTES_MAX) + "needle",
                                EncodedHeaders.NONE))
                .matches(RecordContent::isTruncated);

        var headers = new EncodedHeaders();
        for (int i = 0; i < 10_000; i++) {
            headers.addBytes("h", null);
        }
        headers.addBytes("needle", null);
        assertThat(select(selector, "", headers)).matches(content -> content.omittedHeaders() > 0);
    }

    @Test
    void searchesDecodedValuesAndCountsDecodingErrors() {
        RecordSelector selector = selector(Map.of("text", "diap"), REVERSING);
        assertThat(select(selector, "paid", EncodedHeaders.NONE)).isNotNull();
        assertThat(selector.undecodedRecords()).isZero();
        assertThat(select(selector, "open", EncodedHeaders.NONE)).isNull();
        assertThat(selector.undecodedRecords()).isOne();
    }
}
