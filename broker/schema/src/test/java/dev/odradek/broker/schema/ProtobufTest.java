package dev.odradek.broker.schema;

import static dev.odradek.broker.schema.Payloads.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Int64Value;
import com.google.protobuf.ListValue;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.SchemaCompiler.Source;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ProtobufTest {
    private static final String PROTO3 = "syntax = \"proto3\"; ";

    private static final String WELL_KNOWN =
            """
            import "google/protobuf/any.proto"; import "google/protobuf/duration.proto";
            import "google/protobuf/field_mask.proto"; import "google/protobuf/struct.proto";
            import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
            message M {
              google.protobuf.Timestamp at = 1; google.protobuf.Duration took = 2; google.protobuf.Int64Value zero = 3;
              google.protobuf.Struct data = 4; repeated google.protobuf.Any any = 5; google.protobuf.FieldMask mask = 6;
            }
            """;

    private interface Fields {
        void write(CodedOutputStream out) throws IOException;
    }

    private static PayloadReader compile(String schema) {
        return new ProtobufCompiler().compile(List.of(new Source("main", schema)));
    }

    /// Serializes the first message of a schema with Protobuf's own writer.
    private static byte[] serialize(Fields fields) throws IOException {
        var bytes = new ByteArrayOutputStream();
        bytes.write(0);
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        fields.write(out);
        out.flush();
        return bytes.toByteArray();
    }

    private static byte[] wellKnownValues() throws IOException {
        var list =
                ListValue.newBuilder()
                        .addValues(Value.newBuilder().setNullValue(NullValue.NULL_VALUE))
                        .addValues(Value.newBuilder().setNumberValue(1.5))
                        .addValues(Value.newBuilder().setBoolValue(false));
        return serialize(out -> {
            out.writeMessage(
                    1, Timestamp.newBuilder().setSeconds(1_700_000_000).setNanos(5_000).build());
            out.writeMessage(
                    2, Duration.newBuilder().setSeconds(-1).setNanos(-500_000_000).build());
            out.writeMessage(3, Int64Value.of(0));
            out.writeMessage(
                    4,
                    Struct.newBuilder()
                            .putFields("a", Value.newBuilder().setListValue(list).build())
                            .build());
            out.writeMessage(5, Any.pack(Int64Value.of(7), "x"));
            out.writeMessage(
                    5,
                    Any.newBuilder()
                            .setTypeUrl("x/Absent")
                            .setValue(ByteString.copyFromUtf8("abc"))
                            .build());
            out.writeMessage(6, FieldMask.newBuilder().addPaths("a.b").addPaths("c").build());
        });
    }

    @Test
    void decodesEveryScalarType() throws IOException {
        PayloadReader reader =
                compile(
                        PROTO3
                                + """
                                message M { int32 a = 1; uint32 b = 2; sint32 c = 3; fixed32 d = 4; sfixed32 e = 5;
                                  int64 f = 6; uint64 g = 7; sint64 h = 8; fixed64 i = 9; sfixed64 j = 10;
                                  float k = 11; double l = 12; bool m = 13; string n = 14; bytes o = 15; }
                                """);
        byte[] payload =
                serialize(out -> {
                    out.writeInt32(1, -1);
                    out.writeUInt32(2, -1);
                    out.writeSInt32(3, Integer.MIN_VALUE);
                    out.writeFixed32(4, -1);
                    out.writeSFixed32(5, -1);
                    out.writeInt64(6, 9007199254740993L);
                    out.writeUInt64(7, -1);
                    out.writeSInt64(8, Long.MIN_VALUE);
                    out.writeFixed64(9, -1);
                    out.writeSFixed64(10, -1);
                    out.writeFloat(11, 0.1f);
                    out.writeDouble(12, Double.NEGATIVE_INFINITY);
                    out.writeBool(13, true);
                    out.writeString(14, "é\n");
                    out.writeByteArray(15, new byte[] {-1});
                });

        assertThat(json(reader, payload))
                .isEqualTo(
                        """
                        {"a":-1,"b":4294967295,"c":-2147483648,"d":4294967295,"e":-1,"f":9007199254740993,\
                        "g":18446744073709551615,"h":-9223372036854775808,"i":18446744073709551615,"j":-1,\
                        "k":0.1,"l":"-Infinity","m":true,"n":"é\\n","o":"/w=="}\
                        """);
    }

    @Test
    void showsWellKnownTypesAsValues() throws IOException {
        assertThat(json(compile(PROTO3 + WELL_KNOWN), wellKnownValues()))
                .isEqualTo(
                        """
                        {"at":"2023-11-14T22:13:20.000005Z","took":"-1.5s","zero":0,"data":{"a":[null,1.5,false]},\
                        "any":[{"@type":"x/google.protobuf.Int64Value","value":7},{"@type":"x/Absent","value":"YWJj"}],\
                        "mask":"a.b,c"}\
                        """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    message M { int32 a = 1; optional int32 b = 2; M c = 3; repeated bool d = 4; } | 00 | {"a":0,"d":[]}
                    message M { repeated sint32 a = 1; } | 00 0a020102 0803 | {"a":[-1,1,-2]}
                    message M { map<int32, M> a = 1; } | 00 0a020801 0a020801 0a00 | {"a":{"1":{"a":{}},"0":{"a":{}}}}
                    message M { repeated E a = 1; message E { option map_entry = true; string key = 1; bool value = 2; } } | 00 0a030a0178 | {"a":{"x":false}}
                    message M { oneof o { int32 a = 1; int32 b = 2; } } | 00 1001 0800 | {"a":0}
                    message M { N n = 1; } message N { int32 a = 1; int32 b = 2; } | 00 0a020801 0a021002 | {"n":{"a":1,"b":2}}
                    enum E { A = 0; B = 1; } message M { repeated E e = 1; } | 00 0a020105 | {"e":["B",5]}
                    message M { string a = 1; } | 00 0807 1a0178 | {"a":"","1":[7],"3":["eA=="]}
                    message A {} enum E { X = 0; } message B { map<int32, int32> m = 1; message C { int32 c = 1; } } | 040200 0801 | {"c":1}
                    import "absent.proto"; message M { x.Y y = 1 [(x.meta) = { doc: "d" }]; } | 00 0a020801 | {"y":{"1":[1]}}
                    import "confluent/type/decimal.proto"; message M { confluent.type.Decimal d = 1; } | 00 0a06 0a0204ce 1802 | {"d":12.30}
                    import "google/type/date.proto"; message M { repeated google.type.Date d = 1; } | 00 0a0708e70f100b180e 0a021001 | {"d":["2023-11-14",{"year":0,"month":1,"day":0}]}
                    import "google/type/timeofday.proto"; message M { google.type.TimeOfDay t = 1; } | 00 0a020801 | {"t":"01:00:00"}
                    """)
    void followsTheEncodingRules(String schema, String hex, String expected) {
        assertThat(json(compile(PROTO3 + schema), hex)).isEqualTo(expected);
    }

    @Test
    void decodesProto2() {
        String schema =
                "message M { optional int32 a = 1; repeated group G = 2 { required int32 b = 3; } }";

        assertThat(json(compile(schema), "00 13 1801 14")).isEqualTo("{\"g\":[{\"b\":1}]}");
    }

    @Test
    void resolvesReferencesAndPublicImports() {
        var sources =
                List.of(
                        new Source("a.proto", PROTO3 + "package p.a; message Id { int32 n = 1; }"),
                        new Source("b.proto", PROTO3 + "import public \"a.proto\";"),
                        new Source(
                                "main",
                                PROTO3
                                        + "package p; import \"b.proto\"; message M { a.Id id = 1; }"));

        assertThat(json(new ProtobufCompiler().compile(sources), "00 0a020807"))
                .isEqualTo("{\"id\":{\"n\":7}}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    message M {} | 0202 | no message with index 1
                    message M {} | feffffff07 00 00 | no message with index 0
                    message M {} | 01 | -1 message indexes
                    message M {} | 00 0affffffff07 | not valid Protobuf
                    message M {} | 00 0affffffff0f | not valid Protobuf
                    message M {} | 00 0c | unexpected wire type 4
                    message M { | 00 | Syntax error
                    message M { optional int32 a = 1; optional int32 b = 1; } | 00 | already been used
                    edition = "2023"; | 00 | edition is not currently supported
                    """)
    void rejectsDamagedInput(String schema, String hex, String reason) {
        assertThatThrownBy(() -> json(compile(schema), hex))
                .isInstanceOf(DecodingException.class)
                .hasMessageContaining(reason);
    }

    /// The second schema nests messages without nesting the JSON.
    @ParameterizedTest
    @CsvSource({
        "message M { M m = 1; }",
        "package google.protobuf; message Value { Value m = 1; }"
    })
    void limitsNesting(String schema) throws IOException {
        byte[] payload = {0};
        for (int i = 0; i < 500; i++) {
            ByteString inner = ByteString.copyFrom(payload).substring(1);
            payload = serialize(out -> out.writeBytes(1, inner));
        }
        String hex = HexFormat.of().formatHex(payload);

        assertThatThrownBy(() -> json(compile(PROTO3 + schema), hex))
                .hasMessageContaining("100 levels");
    }

    @Test
    void limitsNestedGroupsAndTheNumberOfValues() {
        PayloadReader reader = compile(PROTO3 + "message M { int32 a = 1; }");

        assertThatThrownBy(() -> json(reader, "00" + "0b".repeat(100_000)))
                .isInstanceOf(DecodingException.class);
        assertThatThrownBy(() -> json(reader, "00" + "0801".repeat(600_000)))
                .hasMessageContaining("too many fields");
    }

    @Test
    void survivesRandomDamage() throws IOException {
        assertThat(Payloads.readMutations(compile(PROTO3 + WELL_KNOWN), wellKnownValues()))
                .isPositive();
    }
}
