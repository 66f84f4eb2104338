package dev.odradek.wire.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionTableTest {

    @Test
    void apisHaveOnlyTheRowsAndVersionsOfTheTable() throws IOException {
        VersionTable table = VersionTable.parse("# A comment\n\nParcel  1-2\n");

        String source = ApisSource.of(table.implemented(apis()), table, "sample", "1.2.3");

        assertThat(source)
                .contains("ApiKey.PARCEL", "new Api.Versions(1, 1, 2)")
                .doesNotContain("LETTER");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Parcel 1-5 | highest stable version is 4",
                "Letter 1-4 | highest stable version is 3",
                "Parcel 0-4 | starts at version 0, but the schema starts at 1",
                "Parcel 2-4 | starts at version 2, but the schema starts at 1",
                "Parcel 1-0 | has an empty range",
                "Parcel 1+ | is not an API name followed by a version range",
                "Parcel 1;Parcel 1-2 | occurs twice",
                "Postcard 0 | names an API that has no schema"
            })
    void rejectsInvalidRow(String rows, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> VersionTable.parse(rows.replace(';', '\n')).implemented(apis()))
                .withMessageEndingWith(problem);
    }

    /// Returns two APIs with versions 1 to 4. Version 4 of Letter is unstable.
    private static List<ApiPair> apis() throws IOException {
        return List.of(
                new ApiPair(schema("ParcelRequest", false), schema("ParcelResponse", false)),
                new ApiPair(schema("LetterRequest", true), schema("LetterResponse", false)));
    }

    private static KafkaSchema schema(String name, boolean unstable) throws IOException {
        String text =
                """
                {"name": "%s", "type": "%s", "latestVersionUnstable": %s,
                 "validVersions": "1-4", "flexibleVersions": "none"}
                """
                        .formatted(
                                name, name.endsWith("Request") ? "request" : "response", unstable);
        return Objects.requireNonNull(new KafkaSchemaReader(List.of()).parse(text, "our-own"));
    }
}
