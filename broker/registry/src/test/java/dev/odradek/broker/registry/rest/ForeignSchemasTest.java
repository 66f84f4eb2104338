package dev.odradek.broker.registry.rest;

import static dev.odradek.broker.registry.rest.TestRegistry.body;
import static dev.odradek.broker.registry.rest.TestRegistry.record;
import static dev.odradek.broker.registry.rest.TestRegistry.referenceTo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.registry.StoredFeatures;
import dev.odradek.broker.schema.JsonSchemaFormat;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Schemas that another registry has stored or exported keep their IDs and GUIDs, and can evolve.
class ForeignSchemasTest {
    private static final String JSON = ",'schemaType':'JSON'";
    private static final String REMOTE = "{'title':'T','$ref':'http://127.0.0.1:1/point.json'}";

    private final TestRegistry registry = new TestRegistry();

    private static String holding(String name, String type) {
        return "{'type':'record','name':'%s','fields':[{'name':'f','type':'%s'}]}"
                .formatted(name, type);
    }

    @Test
    void idIsResolvedWhereTheSubjectHasIt() {
        registry.stored("paid", 1, 1, "'int'", "");
        registry.stored(":.shop:refunded", 1, 1, "'long'", "");

        assertThat(registry.schemaOf("GET /schemas/ids/1?subject=refunded")).contains("long");
        assertThat(registry.schemaOf("GET /schemas/ids/1?subject=paid")).contains("int");
        assertThat(registry.schemaOf("GET /schemas/ids/1?subject=copy")).contains("int");
    }

    @Test
    void brokerThatLagsDoesNotFallBackToTheDefaultContext() {
        registry.stored("paid", 1, 1, "'int'", "");
        registry.call("GET /subjects");
        registry.stored(":.shop:refunded", 1, 1, "'long'", "");

        assertThat(registry.schemaOf("GET /schemas/ids/1?subject=refunded")).contains("long");
    }

    @Test
    void clientWithoutAContextFollowsReferences() {
        registry.stored(":.shop:r", 1, 1, record("x"), "");
        registry.stored(":.shop:s", 1, 2, holding("S", "R"), referenceTo("R", "r", 1));
        assertThat(registry.call("GET /subjects/r/versions/1")).contains("':.shop:r'");
        assertThat(registry.call("GET /subjects/:.:r/versions/1")).isEqualTo("40401");

        registry.register("r", record("other"));
        assertThat(registry.call("GET /schemas/ids/2?subject=s")).contains("'subject':':.shop:r'");
        assertThat(
                        registry.call(
                                "POST /subjects/s",
                                body(holding("S", "R"), referenceTo("R", ":.shop:r", 1))))
                .contains("'id':2");
    }

    @Test
    void unparsableSchemaKeepsItsId() {
        registry.stored("s", 1, 7, REMOTE, JSON);

        assertThat(registry.register("s", REMOTE, JSON)).isEqualTo("{'id':7}");
        assertThat(registry.call("POST /subjects/s", body(REMOTE.replace(",", ",\n "), JSON)))
                .contains("'id':7");
        assertThat(registry.call("POST /compatibility/subjects/s/versions", body(REMOTE, JSON)))
                .contains("true");
        assertThat(registry.register("retry", REMOTE, JSON)).isEqualTo("{'id':7}");
        assertThat(registry.register("s", REMOTE.replace("point", "line"), JSON))
                .isEqualTo("42201");
    }

    @Test
    void checkListsEverySubjectThatCannotEvolve() {
        IntStream.rangeClosed(1, 9).forEach(id -> registry.stored("s" + id, 1, id, REMOTE, JSON));
        var stored = new StoredFeatures(_ -> new JsonSchemaFormat());
        registry.store.log.forEach(each ->
                stored.add(
                        each.key().getBytes(UTF_8), String.valueOf(each.value()).getBytes(UTF_8)));

        assertThat(stored.ignored())
                .hasSize(9)
                .allMatch(line -> line.contains("point.json") && line.contains("level NONE"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"R", "r.avsc"})
    void firstVersionOfASharedAvroTypeApplies(String secondName) {
        registry.register("r", record("old"));
        registry.register("r", record("old", "added?"));
        registry.register("a", holding("A", "R"), referenceTo("R", "r", 1));
        registry.register("b", holding("B", "R"), referenceTo(secondName, "r", 2));
        String both =
                referenceTo("A", "a", 1).replace("]", ",{'name':'B','subject':'b','version':1}]");

        assertThat(registry.register("union", "['A','B']", both)).isEqualTo("{'id':5}");
        assertThat(registry.schemaOf("GET /schemas/ids/5?format=resolved"))
                .contains("old")
                .doesNotContain("added");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "AVRO | {\"type\": \"string\"}",
                "PROTOBUF | message  M {}",
                "PROTOBUF | edition = \"2023\"; message M {}",
                "JSON | {\"$ref\": \"other.json\"}"
            })
    void importKeepsTheTextAndThusTheGuid(String type, String text) throws Exception {
        registry.call("PUT /config", "{'normalize':true}");
        registry.call("PUT /mode", "{'mode':'IMPORT'}");
        registry.register("s", text, ",'id':9,'schemaType':'" + type + "'");

        var md5 = ByteBuffer.wrap(MessageDigest.getInstance("MD5").digest(text.getBytes(UTF_8)));
        assertThat(
                        registry.schemaOf(
                                "GET /schemas/guids/" + new UUID(md5.getLong(), md5.getLong())))
                .isEqualTo(text);
        assertThat(registry.register("t", "{ no schema", ",'id':10,'schemaType':'" + type + "'"))
                .isEqualTo("42201");
    }

    @Test
    void importedGuidOutlastsItsFirstSubject() {
        var guid = new UUID(1, 2);
        registry.call("PUT /mode/s", "{'mode':'IMPORT'}");
        registry.register("s", "'int'", ",'id':9,'guid':'" + guid + "'");
        registry.call("PUT /mode/t", "{'mode':'IMPORT'}");
        registry.register("t", "{'type':'int'}", ",'id':9");
        registry.call("DELETE /subjects/s");
        registry.call("DELETE /subjects/s?permanent=true");
        registry.store.compactAndRestart();

        assertThat(registry.call("GET /schemas/guids/" + guid + "/ids")).contains("'id':9");
    }

    @Test
    void defaultsAreValidatedOnlyOnRequest() {
        String invalid = record("x?").replace(":0", ":null");
        assertThat(registry.register("s", invalid)).isEqualTo("{'id':1}");

        registry.call("PUT /config", "{'validateNewSchemas':true}");
        assertThat(registry.register("s", invalid)).isEqualTo("{'id':1}");
        assertThat(registry.register("t", invalid)).isEqualTo("42201");
    }

    @Test
    void storedInvalidNameCanBeCopiedAndCanEvolve() {
        registry.stored("s", 1, 7, record("a-b"), "");

        assertThat(registry.register("retry", record("a-b"))).isEqualTo("{'id':7}");
        assertThat(registry.register("s", record("a-b", "c?"))).isEqualTo("{'id':8}");
        assertThat(registry.register("new", record("d-e"))).isEqualTo("42201");
    }

    @Test
    void acceptsByteOrderMarksAndDeclaredCharsets() {
        assertThat(registry.register("s", "\uFEFF'int'"))
                .isEqualTo(registry.register("t", "'int'"));
        assertThat(
                        RestRequest.decode(
                                new byte[] {(byte) 0xe9},
                                "application/json; Charset=\"ISO-8859-1\""))
                .isEqualTo("é");
        assertThat(RestRequest.decode("\uFEFFé".getBytes(UTF_8), "")).isEqualTo("é");
        assertThatThrownBy(() -> RestRequest.decode(new byte[1], "application/json;charset=?"))
                .hasMessageContaining("use UTF-8");
    }

    @Test
    void identifiesItselfDuringAnOutage() {
        registry.store.isAvailable = false;

        assertThat(registry.call("GET /v1/metadata/id")).contains("'kafka-cluster':'cluster'");
        assertThat(registry.call("GET /v1/metadata/version")).contains("'commitId':'abc'");
    }

    @Test
    void protobufWithOtherMessageIndexesIsReusedOnlyWhenNormalized() {
        String type = ",'schemaType':'PROTOBUF'";
        String file = "syntax='proto3'; message M { map<string,string> a = 1; message N {} }";
        String derived =
                file.replace(
                        "map<string,string> a = 1;",
                        "repeated .M.AEntry a = 1; message AEntry { option map_entry = true; string key = 1; string value = 2; }");
        registry.register("s", file, type);

        assertThat(registry.call("POST /subjects/s/versions?normalize=true", body(derived, type)))
                .isEqualTo("{'id':1}");
        assertThat(registry.register("s", derived, type)).isEqualTo("{'id':2}");
        assertThat(registry.register("s", file, type)).isEqualTo("{'id':1}");

        // A version with inherited metadata is found despite a renumbered one without any.
        registry.register("t", file, type);
        registry.call("POST /subjects/t/versions", "{'metadata':{'properties':{'a':'b'}}}");
        registry.register("t", derived, type);
        registry.register("t", derived, type);
        assertThat(registry.call("GET /subjects/t/versions")).isEqualTo("[1,2,3]");
    }

    @Test
    void referencesOfASkippedVersionAreNotLoaded() {
        registry.stored("r", 1, 1, record("old"), "");
        registry.stored("r", 2, 2, record("recent"), "");
        registry.stored("a", 1, 3, holding("A", "int"), "");
        registry.stored("a", 2, 4, holding("A", "R"), referenceTo("R", "r", 1));
        registry.stored("b", 1, 5, holding("B", "A"), referenceTo("A", "a", 2));
        registry.stored(
                "union",
                1,
                6,
                "['A','B','R']",
                referenceTo("A", "a", 1)
                        .replace(
                                "]",
                                ",{'name':'B','subject':'b','version':1},{'name':'R','subject':'r','version':2}]"));

        assertThat(registry.schemaOf("GET /schemas/ids/6?format=resolved")).contains("recent");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    AVRO | {'type':'enum','name':'E','symbols':[BEFORE 'a-b' AFTER]} | 'c', | ,'d-e'
                    PROTOBUF | message M { BEFORE optional bool a = 19000; AFTER } | optional bool b = 1; | optional bool c = 19001;
                    JSON | {'anyOf':[BEFORE {'required':true} AFTER]} | {'type':'null'}, | ,{'type':'text'}
                    """)
    void newVersionKeepsAFlawButGainsNone(String type, String text, String valid, String flawed) {
        String more = ",'schemaType':'" + type + "'";
        registry.stored("s", 1, 1, text.replaceAll("BEFORE|AFTER", ""), more);
        String next = text.replace("BEFORE", valid);

        assertThat(registry.register("s", next.replace("AFTER", flawed), more)).isEqualTo("42201");
        assertThat(registry.register("s", next.replace("AFTER", ""), more)).isEqualTo("{'id':2}");
    }

    @Test
    void unparsableVersionIsParsedOnce() {
        registry.stored("s", 1, 7, REMOTE, JSON);
        registry.call("POST /subjects/s", body("{}", JSON));
        registry.call("POST /subjects/s", body("{}", JSON));
        registry.register("s", REMOTE, JSON);

        assertThat(registry.parseCount).as("the version and the other schema").isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"First", "Last"})
    void protobufTypeMayComeFromEitherReferenceOfAName(String name) {
        String type = ",'schemaType':'PROTOBUF'";
        registry.stored("n", 1, 1, "message First {}", type);
        registry.stored("n", 2, 2, "message Last {}", type);
        String both =
                referenceTo("n", "n", 1).replace("]", ",{'name':'n','subject':'n','version':2}]");

        assertThat(
                        registry.register(
                                "s",
                                "import 'n'; message M { optional " + name + " n = 1; }",
                                type + both))
                .isEqualTo("{'id':3}");
    }
}
