package dev.odradek.broker.schema;

import static dev.odradek.broker.schema.Formats.AVRO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.sim.Seeds;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroFormatTest {
    @Test
    void canonicalTextLeavesReferencesAsNamesAndNormalizationSortsProperties() {
        ParsedSchema schema =
                AVRO.parse(
                        "{'z':1, 'a':{'y':1,'x':2}, 'fields':[{'type':'p.E','name':'e'}], 'name':'R', 'type':'record'}",
                        "p.E",
                        "{'type':'enum','name':'p.E','symbols':['A']}");
        String start = "{'type':'record','name':'R','fields':[{'name':'e','type':'p.E'}],";

        assertThat(schema.canonical().replace('"', '\''))
                .isEqualTo(start + "'z':1,'a':{'y':1,'x':2}}");
        assertThat(schema.normalized().replace('"', '\''))
                .isEqualTo(start + "'a':{'x':2,'y':1},'z':1}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    `` | empty
                    'Missing' | Missing
                    {'type':'record','name':'1a','fields':[]} | not a valid name
                    {'type':'record','name':'R','fields':[{'name':'a','type':'int','default':'x'}]} | default of field 'a'
                    {'type':'int','x':1e99999} | exponent
                    """)
    void rejectsInvalidSchema(String schema, String reason) {
        AVRO.assertRejected(schema, reason);
    }

    @Test
    void rejectsSchemasPastTheLimits() {
        AVRO.assertRejected(
                "{'type':'array','items':".repeat(5_000) + "'int'" + "}".repeat(5_000),
                "too deeply");
        AVRO.assertRejected(
                "{'type':'fixed','size':1,'name':'" + "n".repeat(600) + "'}", "characters");
        AVRO.assertRejected(
                "{'type':'fixed','size':1,'name':'F','aliases':[" + "'a',".repeat(10_000) + "'a']}",
                "aliases");
    }

    /// Each record has two fields of the previous one, so there are 2^40 paths to the first.
    private static String doubling(String innermost, String fieldAttributes) {
        String schema =
                "{'type':'record','name':'R0','fields':[{'name':'x','type':'%s','default':0}]}"
                        .formatted(innermost);
        for (int i = 1; i <= 40; i++) {
            schema =
                    "{'type':'record','name':'R%d','fields':[{'name':'a','type':%s%s},{'name':'b','type':'R%d'%3$s}]}"
                            .formatted(i, schema, fieldAttributes, i - 1);
        }
        return schema;
    }

    @Test
    @Timeout(60)
    void costDoesNotGrowWithTheNumberOfPaths() {
        assertThat(AVRO.problems(doubling("int", ""), doubling("long", "")))
                .isEqualTo("field 'x' of R0 is written as long, which cannot be read as int");
        AVRO.assertRejected(doubling("int", ",'default':{}"), "steps");
        assertThat(Formats.accepts(AVRO.parse(doubling("null", "")), new byte[0])).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "020261, true",
        "00, true",
        "0202, false",
        "04, false",
        "0000, false",
        "0203, false"
    })
    void validatesPayload(String hex, boolean isValid) {
        assertThat(Formats.accepts(AVRO.parse("['null','string']"), HexFormat.of().parseHex(hex)))
                .isEqualTo(isValid);
    }

    private static String generate(Mutations choices, String place, int depth) {
        return switch (choices.choose(place, depth == 0 ? 4 : 9)) {
            case 0, 1 ->
                    choices.choose(
                            place + "p",
                            "'int'",
                            "'long'",
                            "'float'",
                            "'double'",
                            "'string'",
                            "'bytes'",
                            "'boolean'");
            case 2 ->
                    "{'type':'enum','name':'E%s','symbols':%s}"
                            .formatted(
                                    place,
                                    choices.choose(
                                            place + "s",
                                            "['A']",
                                            "['A','B']",
                                            "['B','C'],'default':'B'"));
            case 3 ->
                    "{'type':'fixed','name':'F%s','size':%d}"
                            .formatted(place, 1 + choices.choose(place + "z", 2));
            case 4 ->
                    "{'type':'array','items':%s}"
                            .formatted(generate(choices, place + "i", depth - 1));
            case 5 ->
                    "{'type':'map','values':%s}"
                            .formatted(generate(choices, place + "i", depth - 1));
            case 6 -> "['null',%s]".formatted(generate(choices, place + "u", 0));
            default ->
                    Stream.of("a", "b", "c")
                            .filter(name -> choices.choose(place + name + "?", 4) > 0)
                            .map(name ->
                                    choices.choose(place + name + "d", 2) == 0
                                            ? "{'name':'%s','type':['null','long'],'default':null}"
                                                    .formatted(name)
                                            : "{'name':'%s','type':%s}"
                                                    .formatted(
                                                            name,
                                                            generate(
                                                                    choices,
                                                                    place + name,
                                                                    depth - 1)))
                            .collect(
                                    Collectors.joining(
                                            ",",
                                            "{'type':'record','name':'R" + place + "','fields':[",
                                            "]}"));
        };
    }

    @Test
    void agreesWithAvroAndReaderAcceptsTheWritersData() {
        var outcomes = new HashSet<Boolean>();
        Seeds.forEach(
                1_000,
                seed -> {
                    String writerText = generate(new Mutations(seed, null), "", 3);
                    String readerText =
                            generate(new Mutations(seed, new SplittableRandom(seed)), "", 3);
                    Schema writer = new Schema.Parser().parse(writerText.replace('\'', '"'));
                    Schema reader = new Schema.Parser().parse(readerText.replace('\'', '"'));

                    boolean isCompatible = AVRO.problems(readerText, writerText).isEmpty();

                    assertThat(isCompatible)
                            .as("%s reads %s", reader, writer)
                            .isEqualTo(
                                    SchemaCompatibility.checkReaderWriterCompatibility(
                                                    reader, writer)
                                            .getResult()
                                            .getIncompatibilities()
                                            .isEmpty());
                    for (Object datum : new RandomData(writer, isCompatible ? 5 : 0, seed)) {
                        var bytes = new ByteArrayOutputStream();
                        new GenericDatumWriter<>(writer)
                                .write(
                                        datum,
                                        EncoderFactory.get().directBinaryEncoder(bytes, null));
                        assertThat(Formats.accepts(AVRO.parse(writerText), bytes.toByteArray()))
                                .isTrue();
                        // From an array, Avro rejects short elements of a promoted type by its size
                        // estimate.
                        var in =
                                new BufferedInputStream(
                                        new ByteArrayInputStream(bytes.toByteArray()));
                        var decoder = DecoderFactory.get().directBinaryDecoder(in, null);
                        var _ = new GenericDatumReader<>(writer, reader).read(null, decoder);
                        assertThat(in.available()).isZero();
                    }
                    outcomes.add(isCompatible);
                });
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void encodesTheJsonOfAnyDatumAsAvroDoes() {
        Seeds.forEach(
                300,
                seed -> {
                    String text = generate(new Mutations(seed, null), "", 3);
                    Schema schema = new Schema.Parser().parse(text.replace('\'', '"'));
                    ParsedSchema parsed = AVRO.parse(text);
                    for (Object datum : new RandomData(schema, 3, seed)) {
                        var bytes = new ByteArrayOutputStream();
                        new GenericDatumWriter<>(schema)
                                .write(
                                        datum,
                                        EncoderFactory.get().directBinaryEncoder(bytes, null));

                        assertThat(
                                        parsed.encode(
                                                Payloads.json(parsed.reader(), bytes.toByteArray()),
                                                null))
                                .as(text)
                                .isEqualTo(bytes.toByteArray());
                    }
                });
    }

    @Test
    void schemaMayRepeatARecursiveTypeOfItsReference() {
        String node =
                "{'type':'record','name':'Node','fields':[{'name':'next','type':['null','Node']}]}";

        assertThat(AVRO.parse("['null'," + node + "]", "node", node).canonical())
                .isEqualTo("[\"null\",\"Node\"]");
    }
}
