package dev.odradek.broker.schema;

import static dev.odradek.broker.schema.Formats.PROTOBUF;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.sim.Seeds;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufIdentityTest {
    private static final String NESTED = "message A { string a = 1; } message B { int32 b = 1; } }";
    private static final String FILE =
            "syntax = 'proto3'; message M { map<string, string> m = 1; " + NESTED;
    private static final String DERIVED =
            "syntax = 'proto3'; message M { repeated .M.MEntry m = 1; message MEntry { option map_entry = true; string key = 1; string value = 2; } "
                    + NESTED;

    private static ParsedSchema parse(String text) {
        return PROTOBUF.parse(
                text,
                "options.proto",
                ProtoGenerator.OPTIONS,
                "facade.proto",
                ProtoGenerator.FACADE);
    }

    @Test
    void everyFormOfAFileHasTheSameNormalizedText() {
        Seeds.forEach(
                150,
                seed -> {
                    var file = new ProtoGenerator(seed);
                    ParsedSchema written = parse(file.written());
                    ParsedSchema derived = parse(file.derived());
                    written.checkStrictly();
                    for (String form :
                            List.<String>of(
                                    file.derived(),
                                    written.canonical(),
                                    derived.canonical(),
                                    written.normalized(),
                                    requireNonNull(written.serialized()),
                                    requireNonNull(derived.serialized()))) {
                        assertThat(parse(form).normalized()).isEqualTo(written.normalized());
                    }
                });
    }

    /// The second text has the parts of the first in Confluent's normal form.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    enum E { A = 0; C = 2; B = 1; } | enum E { A = 0; B = 1; C = 2; }
                    enum E { B = 2; A = 1; } | enum E { A = 1; B = 2; }
                    syntax = 'proto3'; message M { enum E { Z = 0; N = -1; } } | syntax = 'proto3'; message M { enum E { N = -1; Z = 0; } }
                    enum E { option allow_alias = true; B = 0; A = 0; } | enum E { option allow_alias = true; A = 0; B = 0; }
                    import 'options.proto'; import 'options.proto'; | import 'options.proto';
                    package opt.a; import 'options.proto'; message M { optional int32 a = 1 [(rule) = { [strict]: true }]; } | package opt.a; import 'options.proto'; message M { optional int32 a = 1 [(opt.rule) = { [opt.strict]: true }]; }
                    option (o) = { c: [] b: ['x'] a { z: 1 y: 2 } }; | option (o) = { a: { y: 2, z: 1 }, b: 'x' };
                    """)
    void matchesConfluentsNormalForm(String written, String stored) {
        ParsedSchema file = parse(written);

        assertThat(file.normalized()).isEqualTo(parse(stored).normalized());
        assertThat(file.canonical()).isNotEqualTo(parse(stored).canonical());
        assertThat(parse(file.normalized()).flaws()).isEmpty();
    }

    /// The registry prefers the version with the same indexes, so each keeps its ID.
    @Test
    void indexesTellOrdersOfConstantsApart() {
        ParsedSchema file = parse("enum E { B = 2; A = 1; }");

        assertThat(file.declarationIndexes())
                .isEqualTo(parse("enum E { B = 0x2; A = 1; }").declarationIndexes())
                .isNotEqualTo(parse(file.normalized()).declarationIndexes());
    }

    @Test
    void maxOfAMessageSetExceedsTheFieldNumbers() {
        assertThat(
                        parse(
                                        "message M { option message_set_wire_format = true; extensions 4 to max; }")
                                .normalized())
                .contains("4 to 2147483646");
    }

    @Test
    void resolvesAnOptionInTheEnclosingMessage() {
        assertThat(
                        parse(
                                        "import 'google/protobuf/descriptor.proto'; message M { extend google.protobuf.FieldOptions { optional int32 o = 5000; } optional int32 a = 1 [(o) = 1]; }")
                                .normalized())
                .contains("[(M.o) = 1]");
    }

    @Test
    void descriptorStillMatchesTextThatWasStoredWithoutItsOption() {
        String text =
                "import 'options.proto'; message M { optional int32 a = 1 [(opt.tag) = 't'%s]; }";
        ParsedSchema sent =
                parse(
                        requireNonNull(
                                parse(text.formatted(", (opt.Rule.weight) = 1")).serialized()));

        assertThat(sent.formerlyNormalized())
                .isEqualTo(parse(text.formatted("")).normalized())
                .isNotEqualTo(sent.normalized());
    }

    @ParameterizedTest
    @CsvSource({"0400000a0178, a", "0400020a0178, a", "0400020807, b", "0400040807, b"})
    void readsIndexesThatCountOrSkipMapEntries(String hex, String field) {
        byte[] payload = HexFormat.of().parseHex(hex);
        for (String text : List.of(FILE, DERIVED)) {
            assertThat(Payloads.json(parse(text).reader(), payload)).contains("\"" + field + "\"");
            assertThat(Formats.accepts(parse(text), payload)).isTrue();
        }
    }

    @Test
    void storedPositionDecidesIfSeveralMessagesFit() {
        byte[] payload = HexFormat.of().parseHex("0400020a0178");

        assertThat(Payloads.json(parse(FILE.replace("int32", "string")).reader(), payload))
                .contains("\"b\"");
        assertThat(Payloads.json(parse(DERIVED.replace("int32", "string")).reader(), payload))
                .contains("\"a\"");
        assertThat(parse(FILE).declarationIndexes()).containsExactly(0, 0, 1);
        assertThat(parse(DERIVED).declarationIndexes()).containsExactly(0, 1, 2);
        assertThat(Formats.accepts(parse(FILE), HexFormat.of().parseHex("040006"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "confluent/types/decimal, confluent.type.Decimal",
        "google/type/localized_text, google.type.LocalizedText",
        "google/protobuf/compiler/plugin, google.protobuf.compiler.Version"
    })
    void builtInFileNeedsNoReference(String path, String type) {
        ParsedSchema schema =
                parse("import '%s.proto'; message M { optional %s a = 1; }".formatted(path, type));
        schema.checkStrictly();
        assertThat(schema.normalized()).contains("." + type);
    }

    @Test
    void searchOfScopesForOptionsIsLimited() {
        Formats.PROTOBUF.assertRejected(
                "package " + "p.".repeat(400) + "p;" + "option (o) = 1;".repeat(1_000), "steps");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \r\n\t", "// a", "/* a */\n// b\n"})
    void emptyFileParsesButIsRejectedAsANewSchema(String text) {
        assertThat(parse(text).messageNames()).isEmpty();
        PROTOBUF.assertRejected(text, "it is empty");
        parse(text + "\nimport public 'options.proto';").checkStrictly();
    }

    @Test
    void exponentKeepsItsSignInAString() {
        String value = "\\\"1e+3".repeat(20_000);

        assertThat(
                        parse(
                                        "/* ' */ message M { // '\n optional string a = 1 [default = '"
                                                + value
                                                + "']; optional double b = 2 [default = 1e+3]; }")
                                .normalized())
                .contains(value, "default = 1000]");
    }
}
