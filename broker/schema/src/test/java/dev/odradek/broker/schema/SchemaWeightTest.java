package dev.odradek.broker.schema;

import static dev.odradek.broker.format.SchemaType.AVRO;
import static dev.odradek.broker.format.SchemaType.JSON;
import static dev.odradek.broker.format.SchemaType.PROTOBUF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.broker.format.SchemaWeight;
import dev.odradek.broker.format.Steps;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the estimate with the heap that the libraries keep for the densest schemas.
@Tag("long")
class SchemaWeightTest {
    private static final int ITEMS = 4_000;
    private static final String NAMESPACE = "\u4e00".repeat(490);
    private static final String PACKAGE = "syntax='proto3';package " + "p".repeat(990) + ";";

    /// A schema that repeats an item, in which `#` stands for a number.
    record Shape(SchemaType type, String start, String item, String separator, String end) {
        List<Source> sources(int count) {
            String text =
                    IntStream.range(20_000, 20_000 + count)
                            .mapToObj(i -> item.replace("#", Integer.toString(i)))
                            .collect(Collectors.joining(separator, start, end));
            return List.of(new Source("default", text.replace('\'', '"')));
        }

        @Override
        public String toString() {
            return type + " " + item;
        }
    }

    static Stream<Shape> shapes() {
        String record = "{'type':'record','name':'R','namespace':'" + NAMESPACE + "','fields':[";
        return Stream.of(
                new Shape(
                        AVRO,
                        "{'type':'record','name':'R','fields':[",
                        "{'name':'a#','type':['null','int','long']}",
                        ",",
                        "]}"),
                new Shape(
                        AVRO,
                        record + "{'name':'f','type':[",
                        "{'name':'a#','type':'fixed','size':1}",
                        ",",
                        "]}]}"),
                new Shape(AVRO, "{'type':'int','x':[", "[[[[1.5]]]]", ",", "]}"),
                new Shape(JSON, "{'allOf':[", "{}", ",", "]}"),
                new Shape(JSON, "{'allOf':[", "true", ",", "]}"),
                new Shape(JSON, "{'allOf':[", "{'not':{'not':{}}}", ",", "]}"),
                new Shape(
                        JSON,
                        "{'allOf':[",
                        "{'type':'object','minimum':0,'required':[]}",
                        ",",
                        "]}"),
                new Shape(JSON, "{'properties':{", "'a#':{'type':'string'}", ",", "}}"),
                new Shape(
                        JSON,
                        "{'$id':'http://a/" + NAMESPACE + "/','allOf':[",
                        "{'$id':'a#'}",
                        ",",
                        "]}"),
                new Shape(
                        JSON,
                        "{'definitions':{'a':{'properties':{'a':{},'b':{}}}},'allOf':[",
                        "{'$ref':'\\u0023/definitions/a'}",
                        ",",
                        "]}"),
                new Shape(PROTOBUF, PACKAGE, "message a#{}", "", ""),
                new Shape(PROTOBUF, PACKAGE + "message M{", "optional int32 a#=#;", "", "}"),
                new Shape(PROTOBUF, PACKAGE + "message M{", "map<int32,int32> a#=#;", "", "}"),
                new Shape(PROTOBUF, "syntax='proto3';message M{reserved ", "#", ",", ";}"));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void coversWhatAParsedSchemaKeeps(Shape shape) {
        var _ = use(shape.type(), shape.sources(2));

        assertCovers(shape.type(), shape.sources(ITEMS));
    }

    @Test
    void coversASerializedDescriptor() {
        var shape = new Shape(PROTOBUF, PACKAGE, "message a#{}", "", "");
        String serialized = requireNonNull(use(PROTOBUF, shape.sources(ITEMS)).serialized());

        assertCovers(PROTOBUF, List.of(new Source("default", serialized)));
    }

    @ParameterizedTest
    @EnumSource(SchemaType.class)
    void comparisonCountsItsIntermediateResults(SchemaType type) {
        Shape shape = shapes().filter(each -> each.type() == type).findFirst().orElseThrow();
        ParsedSchema schema = use(type, shape.sources(2));
        var steps = new Steps();
        steps.keep(Runtime.getRuntime().maxMemory() / 16);

        assertThatThrownBy(() -> schema.incompatibilities(use(type, shape.sources(1)), steps))
                .hasMessageContaining("a 16th of this broker's heap");
    }

    private static void assertCovers(SchemaType type, List<Source> sources) {
        long beforeBytes = liveBytes();
        ParsedSchema parsed = use(type, sources);
        long keptBytes = liveBytes() - beforeBytes;
        Reference.reachabilityFence(parsed);

        assertThat(SchemaWeight.of(type, sources)).isGreaterThan(keptBytes);
    }

    private static ParsedSchema use(SchemaType type, List<Source> sources) {
        ParsedSchema parsed =
                switch (type) {
                    case AVRO -> new AvroFormat().parse(sources);
                    case PROTOBUF -> new ProtobufFormat().parse(sources);
                    case JSON -> new JsonSchemaFormat().parse(sources);
                };
        try {
            parsed.validate("{}".getBytes(UTF_8), 0);
        } catch (DecodingException _) {
            // The validator has been built anyway.
        }
        return parsed;
    }

    /// The serial collector leaves dead space in three of four full collections.
    private static long liveBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            ManagementFactory.getMemoryMXBean().gc();
            long used =
                    ManagementFactory.getMemoryPoolMXBeans().stream()
                            .filter(pool -> pool.getCollectionUsage() != null)
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum();
            least = Math.min(least, used);
        }
        return least;
    }
}
