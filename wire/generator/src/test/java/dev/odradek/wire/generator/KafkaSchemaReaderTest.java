package dev.odradek.wire.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KafkaSchemaReaderTest {

    private static @Nullable KafkaSchema read(String fields) throws IOException {
        return new KafkaSchemaReader(List.of())
                .parse(
                        """
                        {"type": "data", "name": "Box", "validVersions": "0-3",
                         "flexibleVersions": "2+", "fields": [%s]}
                        """
                                .formatted(fields),
                        "our-own");
    }

    private static void assertRejected(String fields, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> read(fields)).withMessage(message);
    }

    @Test
    void skipsMessageWithoutValidVersions() throws IOException {
        assertThat(
                        new KafkaSchemaReader(List.of())
                                .parse(
                                        "{\"name\": \"Gone\", \"validVersions\": \"none\"}",
                                        "our-own"))
                .isNull();
    }

    @Test
    void rejectsUnknownSchemaKey() {
        assertRejected(
                "{\"name\": \"A\", \"type\": \"int8\", \"versions\": \"0+\", \"packed\": true}",
                "Box.Box.A has the unknown key packed");
    }

    @Test
    void rejectsFieldTaggedInOnlySomeVersions() {
        assertRejected(
                "{\"name\": \"A\", \"type\": \"int8\", \"versions\": \"0+\","
                        + " \"tag\": 0, \"taggedVersions\": \"2+\"}",
                "Box.Box.A is tagged in some versions only");
    }

    @Test
    void rejectsReservedFieldName() {
        assertRejected(
                "{\"name\": \"ApiKey\", \"type\": \"int16\", \"versions\": \"0+\"}",
                "Box has a field with the reserved name apiKey");
    }

    @Test
    void rejectsDuplicateStructName() {
        String struct =
                "{\"name\": \"%s\", \"type\": \"Lid\", \"versions\": \"0+\", \"fields\": []}";
        assertRejected(
                struct.formatted("A") + "," + struct.formatted("B"),
                "Box has two structs named Lid");
    }

    @Test
    void jsonNullDefaultMeansTypeDefault() throws IOException {
        KafkaSchema schema =
                read(
                        "{\"name\": \"A\", \"type\": \"[]int32\", \"versions\": \"0+\","
                                + " \"nullableVersions\": \"0+\", \"default\": null}");
        assertThat(Objects.requireNonNull(schema).root().fields().getFirst().startsNull())
                .isFalse();
    }

    @Test
    void omitsFieldsOutsideValidVersions() throws IOException {
        KafkaSchema schema = read("{\"name\": \"A\", \"type\": \"int8\", \"versions\": \"4+\"}");
        assertThat(Objects.requireNonNull(schema).root().fields()).isEmpty();
    }

    @Test
    void parsesEveryVersionRangeForm() {
        assertThat(SchemaVersions.parse("3")).isEqualTo(new SchemaVersions(3, 3));
        assertThat(SchemaVersions.parse("3-7")).isEqualTo(new SchemaVersions(3, 7));
        assertThat(SchemaVersions.parse("3+").contains(Short.MAX_VALUE)).isTrue();
        assertThat(SchemaVersions.parse("none").isEmpty()).isTrue();
    }
}
