package dev.odradek.broker.config;

import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The effective settings of a streams group: the group's overrides, clamped to the broker's
/// bounds, with the broker's values as defaults. Source: Kafka 4.4.0 GroupConfig.evaluate.
///
/// @param assignorName null for the broker's default assignor
public record StreamsGroupConfig(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int assignmentIntervalMs,
        int initialRebalanceDelayMs,
        int standbyReplicas,
        @Nullable String assignorName,
        List<String> rackAwareTags,
        int taskOffsetIntervalMs,
        long acceptableRecoveryLag) {
    /// @param overrides the group's overrides, by name
    public static StreamsGroupConfig of(BrokerConfig broker, Map<String, String> overrides) {
        return new StreamsGroupConfig(
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_SESSION_TIMEOUT_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_SESSION_TIMEOUT_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_HEARTBEAT_INTERVAL_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_ASSIGNMENT_INTERVAL_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_INITIAL_REBALANCE_DELAY_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS),
                        0,
                        Integer.MAX_VALUE),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_NUM_STANDBY_REPLICAS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_NUM_STANDBY_REPLICAS),
                        0,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MAX_STANDBY_REPLICAS)),
                StoredValue.override(overrides, GroupOverrideSettings.STREAMS_ASSIGNOR_NAME),
                StoredValue.override(
                        overrides,
                        GroupOverrideSettings.STREAMS_RACK_AWARE_ASSIGNMENT_TAGS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_RACK_AWARE_ASSIGNMENT_TAGS)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.STREAMS_TASK_OFFSET_INTERVAL_MS,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_TASK_OFFSET_INTERVAL_MS),
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_MIN_TASK_OFFSET_INTERVAL_MS),
                        Integer.MAX_VALUE),
                StoredValue.override(
                        overrides,
                        GroupOverrideSettings.STREAMS_ACCEPTABLE_RECOVERY_LAG,
                        broker.get(StreamsGroupSettings.GROUP_STREAMS_ACCEPTABLE_RECOVERY_LAG)));
    }
}
