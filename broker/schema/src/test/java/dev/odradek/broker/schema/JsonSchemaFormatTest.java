package dev.odradek.broker.schema;

import static dev.odradek.broker.format.CompatibilityPolicy.LENIENT;
import static dev.odradek.broker.format.CompatibilityPolicy.PROVEN;
import static dev.odradek.broker.format.CompatibilityPolicy.STRICT;
import static dev.odradek.broker.schema.Formats.JSON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.Steps;
import dev.odradek.sim.Seeds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemaFormatTest {
    private static final String DRAFT_2020 =
            "'$schema':'https://json-schema.org/draft/2020-12/schema'";

    private static boolean accepts(ParsedSchema schema, String value) {
        return Formats.accepts(schema, value.replace('\'', '"').getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'type':'number'} | {'type':'integer'} |
                    {'type':'integer'} | {'type':'number'} | written as number
                    {'enum':[1,2.0,3]} | {'enum':[2,1]} |
                    {'enum':[1]} | {'enum':[2,1]} | 'enum'
                    {'type':'string','maxLength':2} | {'enum':['a','bc']} |
                    {'exclusiveMinimum':1} | {'minimum':1} | 'exclusiveMinimum'
                    {'minimum':1,'multipleOf':2} | {'exclusiveMinimum':1,'multipleOf':4} |
                    {'properties':{'a':{'type':'string'}}} | {'type':'object'} | at /a, the reader restricts a property
                    {'properties':{'a':{'type':'string'}},'additionalProperties':false} | {'additionalProperties':false} |
                    {'type':'object'} | {'type':'object','properties':{'a':{'type':'string'}}} |
                    {'additionalProperties':false} | {'properties':{'a':{}},'additionalProperties':false} | at /a
                    {'additionalProperties':false} | {} | at /(additionalProperties)
                    {'required':['a']} | {'properties':{'a':{}}} | at /a, the reader requires
                    {'items':{'properties':{'a':{'type':'string'}}}} | {'items':{'properties':{'a':{'type':'null'}}}} | at /(items)/a
                    {'items':[{'type':'number'}],'additionalItems':false} | {'items':{'type':'integer'},'maxItems':1} |
                    {'oneOf':[{'type':'null'},{'type':'number'}]} | {'type':['null','integer']} |
                    {'oneOf':[{'type':'integer'},{'type':'number'}]} | {'type':'integer'} | more than one
                    {'oneOf':[{'required':['a']},{'required':['b']}]} | {'oneOf':[{'required':['b']},{'required':['a']}]} |
                    {'type':'object','required':['k'],'oneOf':[{'properties':{'k':{'const':1}}},{'properties':{'k':{'const':2}}}]} | {'type':'object','required':['k'],'properties':{'k':{'const':1}}} |
                    {'anyOf':[{'type':'string'}]} | {'anyOf':[{'type':'string'},{'type':'null'}]} | no alternative
                    {'not':{'type':'null'}} | {'type':'string'} |
                    {'if':{'minimum':1},'then':{'maximum':9}} | {'if':{'minimum':1},'then':{'maximum':5}} |
                    {'dependencies':{'a':['b']}} | {} | together with 'a'
                    {'title':'new','pattern':'(?=a)','patternProperties':{'(?=a)':false}} | {'pattern':'(?=a)','patternProperties':{'(?=a)':false}} |
                    """)
    void readerMustAcceptAllThatTheWriterAllows(
            String reader, String writer, @Nullable String problem) {
        JSON.assertProblem(reader, writer, problem);
    }

    private static String tree(String type) {
        return "{'$ref':'#/definitions/a b','definitions':{'a b':{'properties':{'children':{'items':{'$ref':'#'}},'value':{'type':'"
                + type
                + "'}}}}}";
    }

    @Test
    void comparesSchemasThatReferToThemselves() {
        JSON.assertProblem(tree("number"), tree("integer"), null);
        JSON.assertProblem(tree("integer"), tree("number"), "/value, it may be written as number");
        assertThat(accepts(JSON.parse(tree("integer")), "{'children':[{'value':1}]}")).isTrue();
        assertThat(accepts(JSON.parse(tree("integer")), "{'children':[{'value':1.5}]}")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'$ref':'other.json'} | other.json | {'type':'null'}
                    {'$id':'https://example.com/a/b.json','allOf':[{'$ref':'c.json#/$defs/x'}]} | https://example.com/a/c.json | {'$defs':{'x':{'type':'null'}}}
                    {'$ref':'urn:example:c#here'} | c | {'$id':'urn:example:c','definitions':{'x':{'$id':'#here','type':'null'}}}
                    {'allOf':[{'$ref':'inner'}],'definitions':{'x':{'$id':'inner','type':'null'}}} | unused | {}
                    """)
    void resolvesReferencesByNameIdAndAnchor(String schema, String name, String reference) {
        ParsedSchema parsed = JSON.parse(schema, name, reference);

        assertThat(JSON.parse("{'type':'null'}").incompatibilities(parsed, new Steps())).isEmpty();
        parsed.validate("null".getBytes(UTF_8), 0);
        assertThat(accepts(parsed, "1")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    [] | object or a boolean
                    {'type':'text'} | at /type
                    {'required':true} | at /required
                    {'$ref':'#'} | refers to itself
                    {'anyOf':[{'not':{'$ref':'#'}}]} | refers to itself
                    {'$ref':'#/missing'} | neither in the schema
                    {'$ref':'classpath:draft-07/schema'} | neither in the schema
                    """)
    void rejectsInvalidSchema(String schema, String reason) {
        JSON.assertRejected(schema, reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://json-schema.org/draft-04/schema#",
                "http://json-schema.org/draft-06/schema#",
                "https://json-schema.org/draft-07/schema",
                "https://json-schema.org/draft/2019-09/schema",
                "https://json-schema.org/draft/2020-12/schema"
            })
    void appliesEveryDraftToTheDeepestSchema(String draft) {
        String text =
                "{'$schema':'"
                        + draft
                        + "',"
                        + "'items':{".repeat(100)
                        + "'type':'null'"
                        + "}".repeat(101);
        ParsedSchema schema = JSON.parse(text);

        schema.checkStrictly();

        JSON.assertProblem(text.replace("'null'", "['null','string']"), text, null);
        assertThat(accepts(schema, "[".repeat(100) + "null" + "]".repeat(100))).isTrue();
        assertThat(accepts(schema, "[".repeat(100) + "1" + "]".repeat(100))).isFalse();
        JSON.assertRejected("{'items':" + text + "}", "nested");
    }

    @Test
    void opensNoConnectionAndNoFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("s.json"), "{}");
        try (var server =
                ServerSocketChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            server.configureBlocking(false);
            for (String uri :
                    List.of(
                            "http://127.0.0.1:" + server.socket().getLocalPort() + "/s",
                            file.toUri().toString())) {
                JSON.assertRejected("{'$ref':'" + uri + "'}", "neither in the schema");
                ParsedSchema named =
                        JSON.parse(
                                "{'$schema':'%s','$id':'%1$s','items':{'$schema':'%1$s','$id':'b'}}"
                                        .formatted(uri));
                named.checkStrictly();
                assertThat(accepts(named, "[1]")).isTrue();
                assertThat(
                                accepts(
                                        JSON.parse(
                                                "{%s,'$dynamicRef':'%s'}"
                                                        .formatted(DRAFT_2020, uri)),
                                        "1"))
                        .isFalse();
            }
            assertThat(server.accept()).isNull();
        }
    }

    @Test
    @Timeout(60)
    void validationOfExponentialAlternativesEnds() {
        String levels =
                IntStream.range(0, 40)
                        .mapToObj(i ->
                                "'d%d':{'anyOf':[{'$ref':'#/definitions/d%d'},{'$ref':'#/definitions/d%2$d'}]}"
                                        .formatted(i, i + 1))
                        .collect(Collectors.joining(","));
        ParsedSchema schema =
                JSON.parse(
                        "{'$ref':'#/definitions/d0','definitions':{"
                                + levels
                                + ",'d40':{'type':'null'}}}");

        assertThatThrownBy(() -> schema.validate("1".getBytes(UTF_8), 0, new Steps(10_000)))
                .hasMessageContaining("steps");
    }

    private static String generate(Mutations choices, String place, int depth, boolean isModern) {
        var keywords = new TreeMap<String, String>();
        for (int i = choices.choose(place + "#", 4); i > 0; i--) {
            String at = place + i;
            Function<String, String> inner =
                    name -> "{" + generate(choices, at + name, depth - 1, isModern) + "}";
            Function<String, String> member =
                    name ->
                            choices.choose(
                                    at + name + "?",
                                    "false",
                                    "{'$ref':'#'}",
                                    inner.apply(name),
                                    inner.apply(name));
            String keyword =
                    depth == 0 || choices.choose(at + "kind", 3) == 0
                            ? choices.choose(
                                    at,
                                    "type",
                                    "type",
                                    "enum",
                                    "const",
                                    "minimum",
                                    "exclusiveMaximum",
                                    "multipleOf",
                                    "maxLength",
                                    "pattern",
                                    "required",
                                    "minItems",
                                    "maxItems",
                                    "uniqueItems",
                                    "minProperties")
                            : choices.choose(
                                    at,
                                    "properties",
                                    "properties",
                                    "patternProperties",
                                    "additionalProperties",
                                    "unevaluatedProperties",
                                    "propertyNames",
                                    "items",
                                    "prefixItems",
                                    "additionalItems",
                                    "unevaluatedItems",
                                    "contains",
                                    "allOf",
                                    "anyOf",
                                    "oneOf",
                                    "not",
                                    "if",
                                    isModern ? "dependentSchemas" : "dependencies");
            keywords.put(
                    keyword,
                    switch (keyword) {
                        case "type" ->
                                choices.choose(
                                        at + "v",
                                        "'integer'",
                                        "'number'",
                                        "'string'",
                                        "'object'",
                                        "'array'",
                                        "['null','object']");
                        case "enum" ->
                                choices.choose(at + "v", "[1]", "[1,2,'a']", "['a',null,{}]");
                        case "pattern" -> choices.choose(at + "v", "'^a'", "'b'");
                        case "required" -> choices.choose(at + "v", "['a']", "['b']", "['a','b']");
                        case "uniqueItems" -> choices.choose(at + "v", "true", "false");
                        case "properties", "dependentSchemas", "dependencies" ->
                                "{'%s':%s}"
                                        .formatted(
                                                choices.choose(at + "v", "a", "b"),
                                                keyword.equals("properties")
                                                        ? member.apply("x")
                                                        : inner.apply("x"));
                        case "patternProperties" ->
                                "{'%s':%s}"
                                        .formatted(
                                                choices.choose(at + "v", "^a", "b"),
                                                member.apply("x"));
                        case "allOf", "anyOf", "oneOf", "prefixItems" ->
                                "[" + inner.apply("x") + "," + inner.apply("y") + "]";
                        case "items" ->
                                !isModern && choices.choose(at + "v", 2) == 0
                                        ? "[" + inner.apply("x") + "]"
                                        : member.apply("x");
                        case "if" ->
                                inner.apply("x")
                                        + ",'then':"
                                        + inner.apply("y")
                                        + ",'else':"
                                        + inner.apply("z");
                        case "not" -> inner.apply("x");
                        case "additionalProperties",
                                "unevaluatedProperties",
                                "propertyNames",
                                "additionalItems",
                                "unevaluatedItems",
                                "contains" ->
                                member.apply("x");
                        default -> choices.choose(at + "v", "1", "2");
                    });
        }
        return keywords.entrySet().stream()
                .map(each -> "'" + each.getKey() + "':" + each.getValue())
                .collect(Collectors.joining(","));
    }

    private static String document(Mutations choices) {
        boolean isModern = choices.choose("draft", 2) == 0;
        return Stream.of(isModern ? DRAFT_2020 : "", generate(choices, "", 2, isModern))
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String value(SplittableRandom random, int depth) {
        return switch (random.nextInt(depth == 0 ? 1 : 3)) {
            case 0 ->
                    Formats.any(
                            random,
                            List.of(
                                    "null", "true", "0", "1", "2", "1.5", "4", "''", "'a'", "'b'",
                                    "'abc'", "{}", "[]"));
            case 1 ->
                    Stream.generate(() -> value(random, depth - 1))
                            .limit(random.nextInt(4))
                            .collect(Collectors.joining(",", "[", "]"));
            default ->
                    Stream.of("a", "b", "ab", "c")
                            .filter(_ -> random.nextInt(5) < 2)
                            .map(name -> "'" + name + "':" + value(random, depth - 1))
                            .collect(Collectors.joining(",", "{", "}"));
        };
    }

    @Test
    void compatibleReaderAcceptsAllOfTheWritersData() {
        var outcomes = new HashSet<Boolean>();
        Seeds.forEach(
                1_000,
                seed -> {
                    var random = new SplittableRandom(seed);
                    ParsedSchema writer = JSON.parse(document(new Mutations(seed, null)));
                    ParsedSchema reader = JSON.parse(document(new Mutations(seed, random)));

                    boolean isCompatible = reader.incompatibilities(writer, new Steps()).isEmpty();

                    boolean isSame = reader.canonical().equals(writer.canonical());
                    assertThat(isCompatible || !isSame)
                            .as("%s reads itself", reader.canonical())
                            .isTrue();
                    for (int i = 0; isCompatible && !isSame && i < 100; i++) {
                        String value = value(random, 2);
                        assertThat(!accepts(writer, value) || accepts(reader, value))
                                .as(
                                        "%s accepts %s of %s",
                                        reader.canonical(), value, writer.canonical())
                                .isTrue();
                    }
                    outcomes.add(isCompatible);
                });
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void eachPolicyIsReflexiveAndAcceptsAllThatAStricterOneDoes() {
        var outcomes = new HashSet<List<Boolean>>();
        Seeds.forEach(
                3_000,
                seed -> {
                    String text = document(new Mutations(seed, null));
                    ParsedSchema writer = JSON.parse(text);
                    ParsedSchema reader =
                            JSON.parse(document(new Mutations(seed, new SplittableRandom(seed))));

                    List<Boolean> verdicts = verdicts(reader, writer);

                    assertThat(verdicts).as("%s reads %s", reader.canonical(), text).isSorted();
                    assertThat(verdicts(JSON.parse(text), writer)).as(text).containsOnly(true);
                    outcomes.add(verdicts);
                });
        assertThat(outcomes).hasSize(4);
    }

    private static List<Boolean> verdicts(ParsedSchema reader, ParsedSchema writer) {
        return Stream.of(PROVEN, STRICT, LENIENT)
                .map(policy -> reader.incompatibilities(writer, policy, new Steps()).isEmpty())
                .toList();
    }

    @Test
    @Timeout(120)
    void hugePatternIsNotCompiledAndErrorsDoNotAccumulate() {
        assertThat(accepts(JSON.parse("{'pattern':'" + "a{1000}".repeat(100_000) + "'}"), "'b'"))
                .isTrue();
        String names =
                IntStream.range(0, 50)
                        .mapToObj(i -> "'p" + i + "'")
                        .collect(Collectors.joining(","));
        assertThat(
                        accepts(
                                JSON.parse("{'items':{'required':[" + names + "]}}"),
                                "[" + "{},".repeat(200_000) + "{}]"))
                .isFalse();
    }

    @Test
    void uniqueItemsRestrictsOnlyArrays() {
        ParsedSchema unique = JSON.parse("{'uniqueItems':true}");

        assertThat(accepts(unique, "{'a':1,'b':1}")).isTrue();
        assertThat(accepts(unique, "[1,1]")).isFalse();
        assertThat(accepts(unique, "[1,'1',[1],'[1]',true,'true']")).isTrue();
        assertThat(accepts(unique, "[{'a':1.5,'b':2},{'b':2,'a':1.50}]")).isFalse();
        assertThat(accepts(JSON.parse("{'not':{'uniqueItems':true}}"), "{'a':1,'b':1}")).isFalse();
    }

    @Test
    void enumComparesNumbersAndObjectsByValue() {
        ParsedSchema listed = JSON.parse("{'enum':[1,'2',{'a':1.5,'b':[null]}]}");

        assertThat(List.of("1.0", "'2'", "{'b':[null],'a':1.50}"))
                .allMatch(each -> accepts(listed, each));
        assertThat(List.of("'1'", "2", "{'a':1.5,'b':null}"))
                .noneMatch(each -> accepts(listed, each));
    }

    @Test
    void constantsMatchNestedNumbersByValue() {
        for (String text : List.of("{'const':[1.5,{'a':2}]}", "{'enum':[[1.5,{'a':2}]]}")) {
            ParsedSchema schema = JSON.parse(text);

            assertThat(accepts(schema, "[1.5,{\"a\":2}]")).as(text).isTrue();
            assertThat(accepts(schema, "[1.50,{\"a\":2.0}]")).as(text).isTrue();
            assertThat(accepts(schema, "[1.25,{\"a\":2}]")).as(text).isFalse();
        }
    }

    @Test
    void normalizedFormIgnoresTheSpellingOfFractions() {
        assertThat(
                        Formats.JSON
                                .parse("{'minimum':1.50,'maximum':1e3,'multipleOf':10}")
                                .normalized())
                .isEqualTo(
                        Formats.JSON
                                .parse("{'maximum':1000.0,'minimum':1.5,'multipleOf':10}")
                                .normalized())
                .isEqualTo("{\"maximum\":1000.0,\"minimum\":1.5,\"multipleOf\":10}");
    }

    @Test
    void patternsFollowEcmaAndRejectNothingIfTheyCannotBeEvaluated() {
        ParsedSchema ascii = JSON.parse("{'pattern':'^[\\\\u0020-\\\\u007E]+\\\\s$'}");

        assertThat(accepts(ascii, "\"a\u00a0\"")).isTrue();
        assertThat(accepts(ascii, "\"é \"")).isFalse();
        assertThat(accepts(JSON.parse("{'not':{'pattern':'^(?=a)'}}"), "\"b\"")).isTrue();
        assertThat(
                        accepts(
                                JSON.parse("{'patternProperties':{'^(?!x-)':{'type':'integer'}}}"),
                                "{\"x-a\":\"s\"}"))
                .isTrue();
        assertThat(accepts(JSON.parse("{'pattern':'^(?=a)','maxLength':1}"), "\"ab\"")).isFalse();
    }
}
