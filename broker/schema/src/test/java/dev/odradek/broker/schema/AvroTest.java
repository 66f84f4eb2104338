package dev.odradek.broker.schema;

import static dev.odradek.broker.schema.Payloads.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.SchemaCompiler.Source;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class AvroTest {
    private static final String ORDER =
            """
            {"type":"record","name":"Order","namespace":"shop","fields":[
              {"name":"id","type":"long"}, {"name":"count","type":"int"}, {"name":"paid","type":"boolean"},
              {"name":"weight","type":"float"}, {"name":"rate","type":"double"}, {"name":"tag","type":"bytes"},
              {"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","SENT"]}},
              {"name":"note","type":["null","string"]}, {"name":"either","type":["null","int","string"]},
              {"name":"items","type":{"type":"array","items":{"type":"map","values":"long"}}},
              {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
              {"name":"next","type":["null","Order"]}]}
            """;

    private static final String ORDER_DATUM =
            """
            {"id":9007199254740993,"count":-1,"paid":true,"weight":0.1,"rate":1e100,"tag":"abc","state":"SENT",
             "note":{"string":"é\\n"},"either":{"int":7},"items":[{"a":1,"b":2},{}],"price":"\\u0004\\u00ce","next":null}
            """;

    private static PayloadReader compile(String... schemas) {
        return new AvroCompiler()
                .compile(Stream.of(schemas).map(text -> new Source("", text)).toList());
    }

    /// Serializes a value in Avro's JSON encoding with Avro's own writer.
    ///
    /// @param hasBlockSizes whether arrays and maps state their sizes in bytes
    private static byte[] serialize(String schemaText, String datum, boolean hasBlockSizes)
            throws IOException {
        Schema schema = new Schema.Parser().parse(schemaText);
        Object value =
                new GenericDatumReader<>(schema)
                        .read(null, DecoderFactory.get().jsonDecoder(schema, datum));
        var bytes = new ByteArrayOutputStream();
        Encoder encoder =
                hasBlockSizes
                        ? EncoderFactory.get().blockingBinaryEncoder(bytes, null)
                        : EncoderFactory.get().binaryEncoder(bytes, null);
        new GenericDatumWriter<>(schema).write(value, encoder);
        encoder.flush();
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void decodesEveryType(boolean hasBlockSizes) throws IOException {
        assertThat(json(compile(ORDER), serialize(ORDER, ORDER_DATUM, hasBlockSizes)))
                .isEqualTo(
                        """
                        {"id":9007199254740993,"count":-1,"paid":true,"weight":0.1,"rate":1.0E100,"tag":"YWJj",\
                        "state":"SENT","note":"é\\n","either":{"int":7},"items":[{"a":1,"b":2},{}],"price":12.30,"next":null}\
                        """);
    }

    @ParameterizedTest
    @CsvSource({
        "int, date, 19675, '\"2023-11-14\"'",
        "int, time-millis, 3600000, '\"01:00:00\"'",
        "long, time-micros, 1, '\"00:00:00.000001\"'",
        "long, timestamp-millis, 1700000000123, '\"2023-11-14T22:13:20.123Z\"'",
        "long, timestamp-micros, -1, '\"1969-12-31T23:59:59.999999Z\"'",
        "long, timestamp-nanos, 1, '\"1970-01-01T00:00:00.000000001Z\"'",
        "long, local-timestamp-millis, 1700000000000, '\"2023-11-14T22:13:20\"'",
        "long, local-timestamp-micros, 1, '\"1970-01-01T00:00:00.000001\"'",
        "long, local-timestamp-nanos, 1, '\"1970-01-01T00:00:00.000000001\"'",
        "int, time-millis, -1, -1",
        "long, time-micros, 9223372036854775807, 9223372036854775807",
        "long, date, 1, 1",
        "long, custom, 1, 1"
    })
    void showsValidTimesAsText(String type, String logicalType, String datum, String expected)
            throws IOException {
        String schema = "{\"type\":\"%s\",\"logicalType\":\"%s\"}".formatted(type, logicalType);

        assertThat(json(compile(schema), serialize(schema, datum, false))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"type":"fixed","name":"F","size":16,"logicalType":"uuid"} | 000102030405060708090a0b0c0d0e0f | "00010203-0405-0607-0809-0a0b0c0d0e0f"
                    {"type":"fixed","name":"F","size":12,"logicalType":"duration"} | 01000000 02000000 dc050000 | "P1M2DT1.5S"
                    {"type":"fixed","name":"F","size":2,"logicalType":"decimal","precision":4,"scale":3} | ffff | -0.001
                    "bytes" | 616263 | "YWJj"
                    "double" | 000000000000f87f | "NaN"
                    {"type":"string","java-class":"java.net.URL"} | 02 78 | "x"
                    {"type":"record","name":"java.lang.Thread","fields":[{"name":"a-b","type":"int","default":"x"}]} | 02 | {"a-b":1}
                    """)
    void decodesSpecialCases(String schema, String hex, String expected) {
        assertThat(json(compile(schema), hex)).isEqualTo(expected);
    }

    @Test
    void resolvesReferences() {
        String id =
                "{\"type\":\"record\",\"name\":\"a.Id\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"}]}";
        String user =
                "{\"type\":\"record\",\"name\":\"a.User\",\"fields\":[{\"name\":\"id\",\"type\":\"Id\"}]}";

        assertThat(json(compile(id, id, user, "[\"a.Id\",\"a.User\"]"), "02 0e"))
                .isEqualTo("{\"a.User\":{\"id\":{\"n\":7}}}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "string" | feffffff07 | length 1073741823, but 0 bytes remain
                    "string" | 01 | length -1
                    "long" | 80 | ends in the middle
                    "int" | 02 02 | 1 bytes remain
                    ["null","int"] | 04 | no union branch 2
                    {"type":"enum","name":"E","symbols":["A"]} | 01 | no enum symbol -1
                    {"type":"fixed","name":"F","size":2000000000} | 00 | length 2000000000
                    {"type":"array","items":"null"} | feffffffffffffff7f | JSON form exceeds
                    {"type":"array","items":"null"} | ffffffffffffffffff01 00 | JSON form exceeds
                    {"type":"record","name":"R","fields":[{"name":"r","type":"R"}]} | 00 | 100 levels
                    {"type":"bytes","logicalType":"decimal","precision":2000000000,"scale":2000000000} | 01 | too many digits
                    {"type":"record","name":"R","fields":[{"name":"r","type":"Absent"}]} | 00 | Absent
                    { | 00 | end-of-input
                    """)
    void rejectsDamagedAndHostileInput(String schema, String hex, String reason) {
        assertThatThrownBy(() -> json(compile(schema), hex))
                .isInstanceOf(DecodingException.class)
                .hasMessageContaining(reason);
    }

    /// The value has 2^60 fields, and its encoding is empty.
    @Test
    void limitsASchemaThatExpandsExponentially() {
        String schema = "{\"type\":\"record\",\"name\":\"R0\",\"fields\":[]}";
        for (int i = 1; i <= 60; i++) {
            schema =
                    "{\"type\":\"record\",\"name\":\"R%d\",\"fields\":[{\"name\":\"a\",\"type\":%s},{\"name\":\"b\",\"type\":\"R%d\"}]}"
                            .formatted(i, schema, i - 1);
        }
        PayloadReader reader = compile(schema);

        assertThatThrownBy(() -> json(reader, "")).hasMessageContaining("JSON form exceeds");
    }

    @Test
    void survivesRandomDamage() throws IOException {
        assertThat(Payloads.readMutations(compile(ORDER), serialize(ORDER, ORDER_DATUM, true)))
                .isPositive();
    }
}
