package dev.odradek.broker.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.SimClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SearchTermTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"n":"M\\u00fcller"}        | MÜLLER                  | true
                    {"n":"Müller"}              | M\\u00FCller            | true
                    ["\\ud83d\\ude00"]          | 😀                      | true
                    "a\\/b \\u003c \\"c\\""     | a/b < "c"               | true
                    {"p":"C:\\\\new"}           | C:\\new                 | true
                    {"p":"a\\nb"}               | "p": "a\\nb"            | true
                    {"p":"\\\\u00fc"}           | ü                       | false
                    {"id":7,"s":"PAID"}         | "s": "PAID"             | true
                    {"id":7,"s":"PAID"}         | {id: 7, s: "PAID"}      | true
                    {"a b":7,"s":1}             | "a b": 7, s: 1          | true
                    {"a":[1,2]}                 | {   "a": [   1,   2 ] } | true
                    { "id" : 7 }                | "id":7                  | true
                    {"paid":7}                  | "id": 7                 | false
                    {"n":"Smith,John"}          | Smith, John             | false
                    {"n":"a\\", b"}             | ",b                     | false
                    a:b                         | a: b                    | false
                    """)
    void findsJsonInAnySpelling(String data, String text, boolean isFound) {
        assertThat(SearchTerm.ofText(text, false).isFoundIn(data)).isEqualTo(isFound);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Mü.+r", "\"id\": \\d+", "id: 7, n"})
    void appliesPatternsToDisplayedJson(String pattern) {
        var term = SearchTerm.ofPattern(pattern, true, new Deadline(new SimClock(), 1));

        assertThat(term.isFoundIn("{\"id\":7,\"n\":\"M\\u00fcller\"}")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "fffffff9, INT, -7, true",
        "fffffff9, AUTO, -7, false",
        "fffff9, INT, -7, false",
        "0020000000000001, INT, 9007199254740993, true",
        "ffffffffffffffff, UINT, 18446744073709551615, true",
        "000102030405060708090a0b0c0d0e0f, UUID, 0809-0A0B, true",
        "01ff02, AUTO, ff 02, true",
        "ff42, AUTO, 42, false",
        "3132, AUTO, 31 32, false",
        "3132, HEX, 31 32, true",
        "610d0a62, AUTO, aU+000D ↵b, true"
    })
    void findsBytesAsTheirFormatShowsThem(
            String hex, DataFormat format, String text, boolean isFound) {
        ByteBuf padded = Unpooled.wrappedBuffer(HexFormat.of().parseHex("aa" + hex + "aa"));

        assertThat(SearchTerm.ofText(text, false).isFoundIn(padded, 1, hex.length() / 2, format))
                .isEqualTo(isFound);
    }

    @Test
    void acceptsMalformedJson() {
        var random = new Random(1);
        var pieces = List.of("\"", "\\", "\\u", "d83d", "de00", ":", ",", " ", "{", "]", "a", "é");
        for (int i = 0; i < 2_000; i++) {
            String text =
                    random.ints(1 + i % 12, 0, pieces.size())
                            .mapToObj(pieces::get)
                            .collect(Collectors.joining());

            assertThat(SearchTerm.ofText(text, true).isFoundIn("[" + text)).as(text).isTrue();
            assertThat(SearchTerm.ofText(":}", true).isFoundIn("[" + text)).as(text).isFalse();
        }
    }
}
