package dev.odradek.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests requests that no broker has checked.
class ConfigControlTest {
    private static final String KEY = "cleanup.policy";
    private static final byte TOPIC = ConfigResource.Type.TOPIC.code();

    private final TestCluster cluster = TestCluster.fresh().brokers(1);

    ConfigControlTest() {
        cluster.create("t", 1, 1);
        cluster.create("other", 1, 1);
        alter(topic("t", change(0, "compact")));
    }

    @ParameterizedTest
    @CsvSource({"0,", "2,", "3,", "4, delete", "-1, delete"})
    void rejectsOnlyTheResourceWithNullValueOrUnknownOperation(
            int operation, @Nullable String value) {
        assertThat(alter(topic("t", change(operation, value)), topic("other", change(0, "delete"))))
                .containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.NONE);
        assertThat(stored()).containsEntry(KEY, "compact");
    }

    @Test
    void deletionNeedsNoValue() {
        assertThat(alter(topic("t", change(1, null)))).containsExactly(ErrorCode.NONE);
        assertThat(stored()).isEmpty();
    }

    @Test
    void rejectsDuplicateKeysAndResources() {
        assertThat(alter(topic("t", change(0, "compact"), change(1, null))))
                .containsExactly(ErrorCode.INVALID_REQUEST);
        assertThat(alter(topic("t", change(1, null)), topic("t", change(1, null))))
                .containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST);
        assertThat(stored()).containsEntry(KEY, "compact");
    }

    @Test
    void alterConfigsRejectsNullValueAndDuplicateKey() {
        var config = new AlterConfigsRequest.AlterableConfig().name(KEY).value("delete");
        assertThat(replace(config, config)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(replace(config.value(null))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(stored()).containsEntry(KEY, "compact");
    }

    @Test
    void limitsAppendedValueInBytes() {
        String threeBytes = "€";
        alter(topic("t", change(0, threeBytes.repeat(10_000))));

        assertThat(alter(topic("t", change(2, threeBytes.repeat(922) + "x"))))
                .containsExactly(ErrorCode.INVALID_CONFIG);
        assertThat(alter(topic("t", change(2, threeBytes.repeat(922)))))
                .containsExactly(ErrorCode.NONE);
    }

    private static AlterableConfig change(int operation, @Nullable String value) {
        return new AlterableConfig().name(KEY).configOperation((byte) operation).value(value);
    }

    private static AlterConfigsResource topic(String name, AlterableConfig... changes) {
        return new AlterConfigsResource()
                .resourceType(TOPIC)
                .resourceName(name)
                .configs(List.of(changes));
    }

    private List<ErrorCode> alter(AlterConfigsResource... resources) {
        var request = new IncrementalAlterConfigsRequest().resources(List.of(resources));
        return cluster.call(Apis.INCREMENTAL_ALTER_CONFIGS, request).responses().stream()
                .map(result -> ErrorCode.of(result.errorCode()))
                .toList();
    }

    private ErrorCode replace(AlterConfigsRequest.AlterableConfig... configs) {
        var resource =
                new AlterConfigsRequest.AlterConfigsResource()
                        .resourceType(TOPIC)
                        .resourceName("t")
                        .configs(List.of(configs));
        var request = new AlterConfigsRequest().resources(List.of(resource));
        return ErrorCode.of(
                cluster.call(Apis.ALTER_CONFIGS, request).responses().getFirst().errorCode());
    }

    private Map<String, String> stored() {
        return cluster.image().configs().ofTopic("t");
    }
}
