package dev.odradek.wire.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyDefinitionsTest {
    private static final String CURRENT = request("2-3", "broker", "First 0+", "Last 1+");

    @Test
    void restoresRemovedVersionsWithTheirFieldsInPlace() throws IOException {
        KafkaSchema schema = withLegacy(request("0-2", "broker", "First 0+", "Gone 1", "Last 1+"));

        assertThat(schema.versions()).isEqualTo(new SchemaVersions(0, 3));
        assertThat(schema.lowestCurrentVersion()).isEqualTo(2);
        assertThat(schema.root().fields())
                .extracting(Field::name)
                .containsExactly("first", "gone", "last");
    }

    @Test
    void leavesRequestsBetweenNodesAlone() throws IOException {
        assertThat(withLegacy(request("0-2", "controller", "First 0+", "Last 1+")).versions())
                .isEqualTo(new SchemaVersions(2, 3));
    }

    @ParameterizedTest
    @CsvSource({"Renamed 0+, Last 1+", "Last 1+, First 0+", "First 0+, Last 0+"})
    void rejectsDefinitionsThatDisagree(String first, String second) {
        assertThatThrownBy(() -> withLegacy(request("0-2", "broker", first, second)))
                .hasMessageStartingWith(
                        "The definitions of ParcelRequest disagree about the field");
    }

    private static KafkaSchema withLegacy(String legacy) throws IOException {
        return Objects.requireNonNull(
                new KafkaSchemaReader(List.of(legacy)).parse(CURRENT, "our-own"));
    }

    /// @param fields a name and a version range for each field
    private static String request(String versions, String listener, String... fields) {
        List<String> nodes =
                Stream.of(fields)
                        .map(field ->
                                field.replaceAll(
                                        "(.+) (.+)",
                                        "{'name': '$1', 'type': 'int32', 'versions': '$2'}"))
                        .toList();
        return """
        {'name': 'ParcelRequest', 'type': 'request', 'apiKey': 1, 'validVersions': '%s',
         'flexibleVersions': 'none', 'listeners': ['%s'], 'fields': %s}
        """
                .formatted(versions, listener, nodes)
                .replace('\'', '"');
    }
}
