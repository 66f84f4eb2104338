package dev.odradek.broker.schema;

import static dev.odradek.broker.format.CompatibilityPolicy.STRICT;
import static dev.odradek.broker.schema.Formats.AVRO;
import static dev.odradek.broker.schema.Formats.JSON;
import static dev.odradek.broker.schema.Formats.PROTOBUF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.sun.management.ThreadMXBean;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.PayloadBudget;
import dev.odradek.broker.format.Steps;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Schemas and payloads within the limits on size, for which a library's work grows faster than its
/// input. That work must be avoided, or counted.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HostileInputTest {
    /// Each hostile input needs more, but applies far fewer keywords.
    private static final int STEPS = 10_000;

    private static final String DRAFT_2020 =
            "'$schema':'https://json-schema.org/draft/2020-12/schema'";
    private static final String OPTIONS = "import 'google/protobuf/descriptor.proto';";

    private static String list(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n"));
    }

    private static String array(int count, String element) {
        return "[" + list(count, _ -> element) + "]";
    }

    private static String text(int length) {
        return "'" + "a".repeat(length) + "'";
    }

    /// Returns distinct strings with one hash code.
    private static String colliding(int bits) {
        return list(
                1 << bits,
                i ->
                        IntStream.range(0, bits)
                                .mapToObj(bit -> (i >> bit & 1) == 0 ? "Aa" : "BB")
                                .collect(Collectors.joining("", "'", "'")));
    }

    private static byte[] json(String value) {
        return value.replace('\'', '"').getBytes(UTF_8);
    }

    /// Measures work that the libraries do not count, without a clock.
    private static long allocatedBytes(Runnable work) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - beforeBytes;
    }

    private static void assertLinear(Formats format, IntFunction<String> schema) {
        format.parse(schema.apply(1));
        assertThat(allocatedBytes(() -> format.parse(schema.apply(4_000))))
                .isLessThan(8 * allocatedBytes(() -> format.parse(schema.apply(1_000))));
    }

    static List<Arguments> expensiveValidations() {
        String names = list(1_000, i -> "'p" + i + "'");
        String hundredTimes =
                "{"
                        + DRAFT_2020
                        + ",'allOf':"
                        + array(100, "{'$ref':'#/$defs/a'}")
                        + ",'$defs':{'a':%s}}";
        return List.of(
                argumentSet("long match", "{'pattern':'[ab]{1000}c'}", text(1_000)),
                argumentSet("counted group", "{'pattern':'^(a?){1000}b'}", text(200)),
                argumentSet(
                        "many patterns",
                        "{'allOf':["
                                + list(20, i -> "{'pattern':'\\\\pL|\\\\pN|" + i + "'}")
                                + "]}",
                        "'a'"),
                argumentSet("huge quotient", "{'items':{'multipleOf':1e-300}}", array(10, "1e999")),
                argumentSet("required", "{'items':{'required':[" + names + "]}}", array(10, "{}")),
                argumentSet(
                        "properties",
                        "{'items':{'properties':{" + list(1_000, i -> "'p" + i + "':{}") + "}}}",
                        array(100, "{}")),
                argumentSet(
                        "printed dependencies",
                        "{'dependencies':{'a':[" + names + "]}}",
                        "{'a':1}"),
                argumentSet(
                        "printed negation",
                        "{'items':{'not':{'title':" + text(10_000) + "}}}",
                        array(10, "1")),
                argumentSet(
                        "empty alternatives",
                        "{'items':{'allOf':" + array(1_000, "{}") + "}}",
                        array(100, "1")),
                argumentSet("items", hundredTimes.formatted("{'items':{}}"), array(1_000, "1")),
                argumentSet(
                        "uniqueItems",
                        hundredTimes.formatted("{'uniqueItems':true}"),
                        "[" + names + "]"),
                argumentSet("enum", hundredTimes.formatted("{'enum':[1]}"), array(1_000, "1")),
                argumentSet("length", hundredTimes.formatted("{'minLength':1}"), text(10_000)),
                argumentSet(
                        "annotations",
                        hundredTimes.formatted("{'properties':{},'unevaluatedProperties':true}"),
                        "{'a':1}"));
    }

    @ParameterizedTest
    @MethodSource("expensiveValidations")
    void validationCountsTheWorkWithinKeywords(String schema, String value) {
        assertThatThrownBy(() -> JSON.parse(schema).validate(json(value), 0, new Steps(STEPS)))
                .hasMessageContaining("more than " + STEPS + " steps");
    }

    @Test
    void cachedPatternCostsTheSameButOnlyOnceInABatch() {
        ParsedSchema schema = JSON.parse("{'pattern':'^\\\\pL+(first use)?$'}");
        var cold = new Steps();
        var warm = new Steps();

        schema.validate(json("'a'"), 0, cold);
        schema.validate(json("'a'"), 0, warm);
        assertThat(warm.taken()).isEqualTo(cold.taken());

        schema.validate(json("'a'"), 0, warm);
        assertThat(warm.taken() - cold.taken()).isLessThan(10);
    }

    @Test
    void budgetAdmitsAMegabyteOfOrdinaryRecordsWithCountedPatterns() {
        ParsedSchema schema =
                JSON.parse(
                        "{'required':['url','note'],'properties':{'url':{'pattern':'^https?://[-a-z.]{1,256}\\\\.[a-z]{1,6}/'},'note':{'pattern':'^.{0,1000}$'}}}");
        byte[] value =
                json(
                        "{'url':'https://example.com/"
                                + "a".repeat(80)
                                + "','note':"
                                + text(400)
                                + "}");
        var budget = new PayloadBudget();

        for (int bytes = 0; bytes < 1 << 20; bytes += value.length) {
            budget.add(value.length);
            schema.validate(value, 0, budget.steps());
        }

        assertThat(budget.steps().taken()).isLessThan(6_000_000);
    }

    static List<Arguments> expandingSchemas() {
        IntFunction<String> spelling =
                i ->
                        IntStream.range(0, 8)
                                .mapToObj(bit -> (i >> bit & 1) == 0 ? "a" : "%61")
                                .collect(Collectors.joining());
        return List.of(
                argumentSet(
                        "then with an ID",
                        lines(20, i -> "{'$id':'i" + i + "','if':true,'then':")
                                + "{}"
                                + "}".repeat(20)),
                argumentSet(
                        "spellings of a pointer",
                        "{'allOf':["
                                + list(256, i -> "{'$ref':'#/" + spelling.apply(i) + "'}")
                                + "],'aaaaaaaa':{'allOf':"
                                + array(1_000, "{}")
                                + "}}"),
                argumentSet(
                        "long location",
                        "{'definitions':{"
                                + text(40_000)
                                + ":{'definitions':{"
                                + list(1_000, i -> "'d" + i + "':{}")
                                + "}}}}"));
    }

    @ParameterizedTest
    @MethodSource("expandingSchemas")
    void validatorLoadsOnlyAFewCopiesOfASchema(String schema) {
        assertThatThrownBy(() -> JSON.parse(schema).validate(json("1"), 0))
                .hasMessageStartingWith("the schema expands to too many subschemas");
    }

    @Test
    void equalHashCodesDoNotSlowDownSets() {
        String values = "[" + colliding(17) + "]";

        JSON.parse("{'uniqueItems':true,'items':{'enum':" + values + "}}")
                .validate(json(values), 0);
    }

    @Test
    void mediaTypeIsNotMatchedWithBacktracking() {
        ParsedSchema schema =
                JSON.parse("{'contentMediaType':'text/plain;a=\\'" + ".".repeat(60) + "'}");

        assertThat(Formats.accepts(schema, json("'a'"))).isTrue();
        assertThat(
                        Formats.accepts(
                                JSON.parse("{'contentMediaType':'application/json'}"), json("'a'")))
                .isFalse();
    }

    @Test
    void longUriIsRejectedBeforeItIsNormalized() {
        JSON.assertRejected("{'$id':'" + "a/../".repeat(1_000) + "'}", "URI of more than");
    }

    static List<Arguments> expensiveComparisons() {
        return List.of(
                argumentSet(
                        "long match", "{'pattern':'[ab]{1000}c'}", "{'const':" + text(1_000) + "}"),
                argumentSet(
                        "large constant",
                        "{'anyOf':[" + list(100, i -> "{'const':[" + i + "]}") + "]}",
                        "{'const':" + array(1_000, "1") + "}"),
                argumentSet(
                        "huge quotient",
                        "{'multipleOf':1e-999}",
                        "{'enum':" + array(10, "1e999") + "}"),
                argumentSet(
                        "patterns",
                        "{'patternProperties':{" + list(200, i -> "'p" + i + "':{}") + "}}",
                        "{'allOf':" + array(200, "{'type':'object'}") + "}"));
    }

    @ParameterizedTest
    @MethodSource("expensiveComparisons")
    void comparisonCountsTheWorkOnValues(String reader, String writer) {
        assertThatThrownBy(() ->
                        JSON.parse(reader)
                                .incompatibilities(JSON.parse(writer), STRICT, new Steps(STEPS)))
                .hasMessageContaining("more than " + STEPS + " steps");
    }

    @Test
    void avroResolvesReferencesInLinearTime() {
        String link = "{'type':'record','name':'R%d','fields':[{'name':'a','type':'R%d'}]}";
        String end = ",{'type':'record','name':'R%d','fields':[]}";
        assertLinear(
                AVRO,
                size ->
                        "["
                                + end.substring(1).formatted(0)
                                + ","
                                + list(size, i -> link.formatted(i + 1, i))
                                + "]");
        assertLinear(
                AVRO,
                size ->
                        "["
                                + list(size, i -> link.formatted(i, size))
                                + ","
                                + "{'type':'record','name':'R%d','fields':[%s]}"
                                        .formatted(
                                                size,
                                                list(
                                                        size,
                                                        i -> "{'name':'f" + i + "','type':'int'}"))
                                + "]");
    }

    @Test
    void avroComparesAliasesInLinearTime() {
        ParsedSchema reader =
                AVRO.parse(
                        "{'type':'fixed','size':1,'name':'A','aliases':["
                                + list(2_000, i -> "'F" + i + "'")
                                + "]}");
        ParsedSchema writer =
                AVRO.parse(
                        "["
                                + list(2_000, i -> "{'type':'fixed','size':1,'name':'F" + i + "'}")
                                + "]");

        assertThat(
                        allocatedBytes(() ->
                                assertThat(reader.incompatibilities(writer, new Steps()))
                                        .isEmpty()))
                .isLessThan(20 << 20);
    }

    @Test
    void protobufSkipsCommentsInLinearTimeAndKeepsPositions() {
        assertLinear(PROTOBUF, size -> "// a comment\n/* another */".repeat(size) + "message A {}");
        PROTOBUF.assertRejected("/* a\n */ message A { // b\n /* c */ ? }", ":3:10");
        PROTOBUF.assertRejected("message A {} /*/", "unterminated comment");
    }

    static List<Arguments> expensiveProtobuf() {
        String digits = "1".repeat(2_000);
        String option = OPTIONS + "extend google.protobuf.FileOptions { optional M a = 5000; }";
        String wide = lines(10_000, i -> "optional int32 f" + i + " = " + (i + 2) + ";");
        return List.of(
                argumentSet(
                        "long default",
                        "message A { optional uint64 a = 1 [default = " + digits + "]; }",
                        "a number of more than"),
                argumentSet(
                        "long option",
                        option
                                + "message M { optional int64 n = 1; } option (a).n = "
                                + digits
                                + ";",
                        "a number of more than"),
                argumentSet(
                        "nested maps",
                        "message A { " + "map<a,".repeat(500) + "b" + ">".repeat(500) + " a = 1; }",
                        "nested too deeply"),
                argumentSet(
                        "many scopes",
                        "package "
                                + "a.".repeat(490)
                                + "a; message A {"
                                + wide.replace("int32", "A")
                                + "}",
                        "steps"),
                argumentSet(
                        "merged options",
                        option
                                + "message M { repeated string s = 1; }"
                                + ("option (a).s = " + text(100) + ";").repeat(2_000),
                        "steps"),
                argumentSet(
                        "wide options",
                        option
                                + "message M { repeated M m = 1;"
                                + wide
                                + "} option (a) = {"
                                + "m {} ".repeat(4_000)
                                + "};",
                        "steps"));
    }

    @ParameterizedTest
    @MethodSource("expensiveProtobuf")
    void protobufThatIsExpensiveToLinkIsRejected(String schema, String reason) {
        PROTOBUF.assertRejected(schema, reason);
    }

    @Test
    void protobufCountsTheFieldsThatEachRecordSearches() {
        ParsedSchema schema =
                PROTOBUF.parse(
                        "message A { message B {} "
                                + lines(1_000, i -> "optional int32 f" + i + " = " + (i + 1) + ";")
                                + "}");

        for (byte[] indexes : List.of(new byte[] {0}, new byte[] {4, 0, 0})) {
            assertThatThrownBy(() -> schema.validate(indexes, 0, new Steps(50)))
                    .hasMessageContaining("steps");
        }
    }
}
