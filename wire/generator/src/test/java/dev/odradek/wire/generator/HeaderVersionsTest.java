package dev.odradek.wire.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeaderVersionsTest {

    @ParameterizedTest
    @CsvSource({
        "ParcelRequest, request, 2+, '[1, 1, 2]'",
        "ParcelRequest, request, 0+, [2]",
        "ParcelRequest, request, none, [1]",
        "ParcelResponse, response, 2+, '[0, 0, 1]'",
        "ApiVersionsResponse, response, 2+, [0]",
        "ParcelRecord, metadata, 2+, []"
    })
    void derivesUnstatedHeadersFromFlexibleVersions(
            String name, String kind, String flexible, String expected) throws IOException {
        assertThat(schema(name, kind, flexible, "").headerVersions().byVersion())
                .hasToString(expected);
    }

    @Test
    void statedHeadersReplaceDerivedOnes() throws IOException {
        assertThat(request("{'0-1': '1', '2': '2', '3+': '3'}").headerVersions().byVersion())
                .containsExactly(1, 1, 2, 3);
        assertThat(request("{'2+': '3', '0-1': '1'}").headerVersions().byVersion())
                .containsExactly(1, 1, 3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "'1'",
                "{'1+': '2'}",
                "{'0': '1', '2+': '2'}",
                "{'0-2': '1', '2+': '2'}",
                "{'0+': '1', '2+': '2'}",
                "{'0-1': '1', '2-3': '2'}"
            })
    void rejectsGapsAndOverlaps(String stated) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> request(stated))
                .withMessageStartingWith("The headerVersions of ParcelRequest do not cover");
    }

    @Test
    void rejectsHeaderVersionsOfMessageWithoutHeader() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> schema("Box", "data", "2+", "'headerVersions': {'0+': '1'},"))
                .withMessage("Box has headerVersions but no header");
    }

    @Test
    void rejectsUndefinedHeaderVersion() throws IOException {
        KafkaSchema header = schema("RequestHeader", "header", "2+", "");
        HeaderVersions stated = request("{'0-1': '1', '2+': '4'}").headerVersions();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> stated.checkDefinedBy(header, "ParcelRequest"))
                .withMessageStartingWith("ParcelRequest uses version 4 of RequestHeader");
    }

    private static KafkaSchema request(String stated) throws IOException {
        return schema("ParcelRequest", "request", "2+", "'headerVersions': " + stated + ",");
    }

    private static KafkaSchema schema(String name, String kind, String flexible, String moreKeys)
            throws IOException {
        String text =
                "{%s 'name': '%s', 'type': '%s', 'validVersions': '0-3', 'flexibleVersions': '%s'}"
                        .formatted(moreKeys, name, kind, flexible);
        return Objects.requireNonNull(
                new KafkaSchemaReader(List.of()).parse(text.replace('\'', '"'), "our-own"));
    }
}
