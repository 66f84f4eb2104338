package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests config variables stored in the metadata log, on a whole node.
class DynamicVariablesNodeTest {
    @TempDir Path root;

    @ParameterizedTest
    @ValueSource(strings = {"1", ""})
    void resolvesStoredVariableAtStartup(String broker) throws Exception {
        Path values = Files.writeString(root.resolve("values"), "size=2000\n");
        try (var node = new RunningNode(root).format().start()) {
            set(
                    node,
                    broker,
                    Map.of(
                            "config.providers", "file",
                            "config.providers.file.class",
                                    "org.apache.kafka.common.config.provider.FileConfigProvider",
                            "message.max.bytes", "${file:" + values + ":size}"));
            node.createTopic("t", 1, Map.of());
            Files.writeString(values, "size=4000\n");

            node.restart();

            assertThat(produce(node, 3000)).isEqualTo(ErrorCode.NONE);
            assertThat(produce(node, 5000)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        }
    }

    private static void set(RunningNode node, String broker, Map<String, String> settings)
            throws IOException {
        var resource =
                new AlterConfigsResource()
                        .resourceType(ConfigResource.Type.BROKER.code())
                        .resourceName(broker);
        settings.forEach((name, value) ->
                resource.configs().add(new AlterableConfig().name(name).value(value)));
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(resource);
        var result = node.call(Apis.INCREMENTAL_ALTER_CONFIGS, 1, request).responses().getFirst();
        assertThat(result.errorCode()).as("%s", result.errorMessage()).isZero();
    }

    private static ErrorCode produce(RunningNode node, int bytes) throws IOException {
        return ErrorCode.of(
                node.produce("t", 0, System.currentTimeMillis(), null, new byte[bytes])
                        .errorCode());
    }
}
