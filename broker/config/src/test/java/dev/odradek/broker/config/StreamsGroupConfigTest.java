package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.admin.ClusterConfigRules;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import dev.odradek.metadata.ConfigResource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the settings of streams groups for assignors, task offsets and client tags.
class StreamsGroupConfigTest {
    private static BrokerConfig broker(String name, String value) {
        return BrokerConfig.of(
                Map.of(
                        "process.roles",
                        "broker",
                        "node.id",
                        "1",
                        "controller.quorum.voters",
                        "2@localhost:9093",
                        "controller.listener.names",
                        "CONTROLLER",
                        name,
                        value));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    streams.task.offset.interval.ms    | 14999   | group.streams.min.task.offset.interval.ms
                    streams.num.warmup.replicas        | 21      | group.streams.max.warmup.replicas
                    streams.rack.aware.assignment.tags | a, b, a | duplicate
                    """)
    void rejectsInvalidValueForBrokerAndGroup(String name, String value, String reason) {
        var rules =
                new ClusterConfigRules(
                        () -> broker("group.streams.max.size", "1"),
                        StreamsGroupSettings.GROUP_STREAMS_ASSIGNORS.defaultValue());

        assertThatThrownBy(() -> broker("group." + name, value)).hasMessageContaining(reason);
        assertThat(
                        rules.validate(ConfigResource.group("g"), Map.of(name, value), Map.of())
                                .message())
                .contains(reason);
    }

    @Test
    void groupSelectsOnlyRegisteredAssignor() {
        var rules =
                new ClusterConfigRules(
                        () -> broker("group.streams.assignors", "org.example.Own"), List.of("own"));
        var group = ConfigResource.group("g");
        Map<String, String> sticky = Map.of("streams.assignor.name", "sticky");

        assertThat(
                        rules.validate(group, Map.of("streams.assignor.name", "own"), Map.of())
                                .message())
                .isNull();
        assertThat(rules.validate(group, sticky, Map.of()).message()).contains("[own]");
        assertThat(rules.validate(group, sticky, sticky).message()).as("unchanged").isNull();
    }

    @Test
    void groupOverridesBrokerWithinBounds() {
        BrokerConfig broker = broker("group.streams.rack.aware.assignment.tags", "zone");
        var own =
                StreamsGroupConfig.of(
                        broker,
                        Map.of(
                                "streams.rack.aware.assignment.tags",
                                "",
                                "streams.task.offset.interval.ms",
                                "1",
                                "streams.acceptable.recovery.lag",
                                "7"));

        assertThat(StreamsGroupConfig.of(broker, Map.of()).rackAwareTags()).containsExactly("zone");
        assertThat(own.rackAwareTags()).isEmpty();
        assertThat(own.taskOffsetIntervalMs()).isEqualTo(15_000);
        assertThat(own.acceptableRecoveryLag()).isEqualTo(7);
    }
}
