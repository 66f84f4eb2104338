package dev.odradek.broker.schema;

import static dev.odradek.broker.format.CompatibilityPolicy.LENIENT;
import static dev.odradek.broker.format.CompatibilityPolicy.PROVEN;
import static dev.odradek.broker.format.CompatibilityPolicy.STRICT;
import static dev.odradek.broker.schema.Formats.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.format.CompatibilityPolicy;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A verdict is the strictest policy that accepts a change, or null if none does.
class JsonPoliciesTest {
    private static final List<CompatibilityPolicy> POLICIES = List.of(PROVEN, STRICT, LENIENT);

    /// Imitates a generator's polymorphic property. `NAME`, `FIELDS`, `TYPE` and `ALL` are
    /// placeholders.
    enum Shape {
        JACKSON(
                "{'oneOf':[{'type':'null','title':'Not included'},{'oneOf':[ALL]}]}",
                "{'type':'object','additionalProperties':false,'required':['type'],'properties':{'type':{'type':'string','enum':['NAME'],'default':'NAME'},FIELDS}}",
                "{'oneOf':[{'type':'null','title':'Not included'},{'type':'TYPE'}]}"),
        UNTAGGED(
                "{'oneOf':[ALL]}",
                "{'type':'object','additionalProperties':false,'properties':{'ofNAME':{'type':'string'},FIELDS}}",
                "{'oneOf':[{'type':'null'},{'type':'TYPE'}]}"),
        PYDANTIC_1(
                "{'anyOf':[ALL]}",
                "{'title':'NAME','type':'object','required':['kind'],'properties':{'kind':{'enum':['NAME'],'type':'string'},FIELDS}}",
                "{'type':'TYPE'}"),
        PYDANTIC_2(
                "{'anyOf':[{'discriminator':{'propertyName':'kind'},'oneOf':[ALL]},{'type':'null'}],'default':null}",
                "{'title':'NAME','type':'object','properties':{'kind':{'const':'NAME','default':'NAME','type':'string'},FIELDS}}",
                "{'anyOf':[{'type':'TYPE'},{'type':'null'}],'default':null}"),
        ZOD(
                "{'anyOf':[ALL]}",
                "{'type':'object','additionalProperties':false,'required':['kind'],'properties':{'kind':{'type':'string','const':'NAME'},FIELDS}}",
                "{'type':['TYPE','null']}"),
        NJSONSCHEMA(
                "{'oneOf':[{'type':'null'},ALL]}",
                "{'allOf':[{'type':'object','x-abstract':true},{'type':'object','additionalProperties':false,'properties':{'ofNAME':{'type':'integer','format':'int32'},FIELDS}}]}",
                "{'type':['null','TYPE']}"),
        CONNECT(
                "{'connect.index':0,'oneOf':[{'type':'null'},ALL]}",
                "{'type':'object','title':'NAME','properties':{'ofNAME':{'type':'integer','connect.type':'int32'},FIELDS}}",
                "{'connect.index':1,'oneOf':[{'type':'null'},{'type':'TYPE'}]}"),
        RECURSIVE(
                "{'oneOf':[ALL]}",
                "{'type':'object','additionalProperties':false,'required':['ofNAME'],'properties':{'ofNAME':{'$ref':'#/properties/event'},FIELDS}}",
                "{'type':'TYPE'}");

        private final String union;
        private final String member;
        private final String field;

        Shape(String union, String member, String field) {
            this.union = union;
            this.member = member;
            this.field = field;
        }

        /// @param types the types of the optional properties of each member
        ParsedSchema parse(IntStream members, IntFunction<List<String>> types) {
            var alternatives = new StringJoiner(",");
            var definitions = new StringJoiner(",");
            var references = new ArrayList<String>();
            members.forEach(i -> {
                String text =
                        member.replace("NAME", "E" + i).replace("FIELDS", fields(types.apply(i)));
                switch (this) {
                    case ZOD, CONNECT -> alternatives.add(text);
                    case UNTAGGED -> {
                        alternatives.add("{'$ref':'E" + i + "'}");
                        references.addAll(List.of("E" + i, text));
                    }
                    default -> {
                        alternatives.add("{'$ref':'#/$defs/E" + i + "'}");
                        definitions.add("'E" + i + "':" + text);
                    }
                }
            });
            return JSON.parse(
                    "{'type':'object','properties':{'event':%s},'$defs':{%s}}"
                            .formatted(union.replace("ALL", alternatives.toString()), definitions),
                    references.toArray(String[]::new));
        }

        private String fields(List<String> types) {
            return IntStream.range(0, types.size())
                    .mapToObj(i -> "'p" + i + "':" + field.replace("TYPE", types.get(i)))
                    .collect(Collectors.joining(","));
        }
    }

    private static void assertVerdict(
            ParsedSchema reader,
            ParsedSchema writer,
            @Nullable CompatibilityPolicy verdict,
            long steps) {
        for (CompatibilityPolicy policy : POLICIES) {
            List<String> problems = reader.incompatibilities(writer, policy, new Steps(steps));
            assertThat(problems.isEmpty())
                    .as("%s: %s", policy, problems)
                    .isEqualTo(
                            verdict != null
                                    && POLICIES.indexOf(policy) >= POLICIES.indexOf(verdict));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'oneOf':[{'type':'integer'},{'type':'number'}]} | {'type':'integer'} | STRICT |
                    {'oneOf':[{'type':'string'}]} | {'allOf':[{'type':'string'}]} | PROVEN | PROVEN
                    {'anyOf':[{'minimum':1},{'maximum':5}]} | {'oneOf':[{'minimum':1},{'maximum':5}]} | PROVEN | STRICT
                    {'allOf':[{'type':'string'}]} | {'allOf':[{'type':'string'},{'maxLength':1}]} | PROVEN |
                    {'oneOf':[{'type':'null'},{'anyOf':[{'type':'string'},{'type':'number'}]}]} | {'type':['null','string']} | PROVEN |
                    {'oneOf':[{'title':'B','maxLength':2}]} | {'oneOf':[{'title':'A','maxLength':1},{'title':'B','maxLength':2}]} | PROVEN | STRICT
                    {'properties':{'a':{'default':1}},'required':['a']} | {'properties':{'a':{}}} | STRICT | PROVEN
                    {'properties':{'a':{'$ref':'#/$defs/a'}},'required':['a'],'$defs':{'a':{'default':1}}} | {} | STRICT | PROVEN
                    {'properties':{'a':{'type':'null'}}} | {} | LENIENT | PROVEN
                    {'properties':{'a':{'type':'null'}},'required':['a']} | {} | | PROVEN
                    {'properties':{'a':{'type':'null','default':null}},'required':['a']} | {} | LENIENT | PROVEN
                    {'properties':{'a':{}},'additionalProperties':false} | {'additionalProperties':false} | PROVEN | LENIENT
                    {'properties':{'a':{}},'required':['a'],'additionalProperties':false} | {'additionalProperties':false} | | LENIENT
                    {'properties':{'a':{'default':1}},'required':['a'],'additionalProperties':false} | {'additionalProperties':false} | STRICT | LENIENT
                    {'properties':{'a':{'type':'number'}},'additionalProperties':{'type':'integer'}} | {'additionalProperties':{'type':'integer'}} | PROVEN | LENIENT
                    {'additionalProperties':false} | {} | LENIENT | PROVEN
                    {'additionalProperties':{'type':'null'}} | {'additionalProperties':{'type':'string'}} | |
                    {'properties':{'a':{'type':'null'}}} | {'oneOf':[{'properties':{'a':{'type':'string'}}}]} | |
                    {'patternProperties':{'a':{'type':'null'}}} | {} | STRICT | PROVEN
                    {'patternProperties':{'a':{'type':'null'}}} | {'patternProperties':{'a':{'type':'string'}}} | |
                    {'type':'object','properties':{}} | {'properties':{}} | STRICT | PROVEN
                    {'not':{'type':'integer'}} | {'not':{'type':'number'}} | STRICT |
                    {'if':{'minimum':1},'then':{'maximum':9}} | {} | STRICT | PROVEN
                    {'propertyNames':{'maxLength':1}} | {} | STRICT | PROVEN
                    {'contains':{'type':'null'}} | {} | STRICT | PROVEN
                    {'enum':[1,2]} | {'const':1} | PROVEN |
                    """)
    void judgesAChangeInBothDirections(
            String next,
            String old,
            @Nullable CompatibilityPolicy backward,
            @Nullable CompatibilityPolicy forward) {
        assertVerdict(JSON.parse(next), JSON.parse(old), backward, Steps.STEPS_MAX);
        assertVerdict(JSON.parse(old), JSON.parse(next), forward, Steps.STEPS_MAX);
    }

    @ParameterizedTest
    @CsvSource({
        "JACKSON,PROVEN,PROVEN,LENIENT",
        "UNTAGGED,STRICT,STRICT,LENIENT",
        "PYDANTIC_1,PROVEN,LENIENT,PROVEN",
        "PYDANTIC_2,STRICT,LENIENT,STRICT",
        "ZOD,PROVEN,PROVEN,LENIENT",
        "NJSONSCHEMA,STRICT,STRICT,LENIENT",
        "CONNECT,STRICT,LENIENT,STRICT",
        "RECURSIVE,PROVEN,PROVEN,LENIENT"
    })
    void generatedUnionEvolvesInLinearSteps(
            Shape shape,
            CompatibilityPolicy addsMember,
            CompatibilityPolicy addsProperty,
            CompatibilityPolicy removesProperty) {
        for (int size : List.of(2, 100, 1_000)) {
            long steps = 1_000 + 400L * size;
            ParsedSchema old = shape.parse(IntStream.range(0, size), _ -> List.of("string"));
            ParsedSchema longer =
                    shape.parse(IntStream.rangeClosed(0, size), _ -> List.of("string"));
            ParsedSchema wider =
                    shape.parse(
                            IntStream.range(0, size).map(i -> size - 1 - i),
                            _ -> List.of("string", "integer"));
            ParsedSchema retyped =
                    shape.parse(
                            IntStream.range(0, size),
                            i -> List.of(i == size - 1 ? "boolean" : "string"));

            assertVerdict(longer, old, addsMember, steps);
            assertVerdict(old, longer, null, steps);
            assertVerdict(wider, old, addsProperty, steps);
            assertVerdict(old, wider, removesProperty, steps);
            assertVerdict(retyped, old, null, steps);
            assertThat(old.incompatibilities(retyped, STRICT, new Steps(steps)))
                    .singleElement()
                    .asString()
                    .containsPattern("^at /event/(ofE0/)?p0, ")
                    .endsWith(shape == Shape.ZOD ? "not allow" : "E" + (size - 1) + "')");
        }
    }

    @Test
    void comparingEqualEnumsCountsTowardsTheLimit() {
        String text = "{'items':{'enum':%s}}".formatted(IntStream.range(0, 5_000).boxed().toList());

        assertThatThrownBy(
                        () -> JSON.parse(text).incompatibilities(JSON.parse(text), new Steps(100)))
                .hasMessageContaining("100 steps");
    }
}
