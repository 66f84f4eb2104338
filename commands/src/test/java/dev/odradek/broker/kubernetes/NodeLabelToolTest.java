package dev.odradek.broker.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `KubernetesPageIT` runs the tool against a real API server.
class NodeLabelToolTest {
    @Test
    void ignoresAnnotationOfTheSameName() throws IOException {
        String node =
                """
                {"metadata": {"annotations": {"zone": "a"}, "labels": {"zone": "b"}}}
                """;

        assertThat(NodeLabelTool.label(node, "zone")).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"labels\": {}}", "{\"labels\": {\"zone\": \"\"}}"})
    void rejectsNodeWithoutTheLabel(String metadata) {
        assertThatIOException()
                .isThrownBy(() -> NodeLabelTool.label("{\"metadata\": " + metadata + "}", "zone"))
                .withMessageContaining("no such label");
    }

    @Test
    void rejectsTruncatedResponse() {
        assertThatIOException()
                .isThrownBy(() -> NodeLabelTool.label("{\"metadata\": {", "zone"))
                .withMessageContaining("not a JSON object");
    }
}
