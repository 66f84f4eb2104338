package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import java.util.Map;

/// The effective settings of a consumer group or share group: the group's overrides, clamped to the
/// broker's bounds, with the broker's values as defaults. Source: Kafka 4.3.1 GroupConfig.evaluate.
public record ConsumerGroupConfig(
        int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {
    /// @param overrides the group's overrides, by name
    public static ConsumerGroupConfig of(BrokerConfig broker, Map<String, String> overrides) {
        return new ConsumerGroupConfig(
                value(
                        overrides,
                        GroupOverrideSettings.CONSUMER_SESSION_TIMEOUT_MS,
                        broker.get(GroupSettings.GROUP_CONSUMER_SESSION_TIMEOUT_MS),
                        broker.get(GroupSettings.GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS),
                        broker.get(GroupSettings.GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS)),
                value(
                        overrides,
                        GroupOverrideSettings.CONSUMER_HEARTBEAT_INTERVAL_MS,
                        broker.get(GroupSettings.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS),
                        broker.get(GroupSettings.GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS),
                        broker.get(GroupSettings.GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS)),
                value(
                        overrides,
                        GroupOverrideSettings.CONSUMER_ASSIGNMENT_INTERVAL_MS,
                        broker.get(GroupSettings.GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS),
                        broker.get(GroupSettings.GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS),
                        broker.get(GroupSettings.GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS)));
    }

    /// Returns the effective settings of a share group.
    public static ConsumerGroupConfig ofShareGroup(
            BrokerConfig broker, Map<String, String> overrides) {
        return new ConsumerGroupConfig(
                value(
                        overrides,
                        GroupOverrideSettings.SHARE_SESSION_TIMEOUT_MS,
                        broker.get(ShareGroupSettings.GROUP_SHARE_SESSION_TIMEOUT_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_SESSION_TIMEOUT_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_SESSION_TIMEOUT_MS)),
                value(
                        overrides,
                        GroupOverrideSettings.SHARE_HEARTBEAT_INTERVAL_MS,
                        broker.get(ShareGroupSettings.GROUP_SHARE_HEARTBEAT_INTERVAL_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_HEARTBEAT_INTERVAL_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_HEARTBEAT_INTERVAL_MS)),
                value(
                        overrides,
                        GroupOverrideSettings.SHARE_ASSIGNMENT_INTERVAL_MS,
                        broker.get(ShareGroupSettings.GROUP_SHARE_ASSIGNMENT_INTERVAL_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_ASSIGNMENT_INTERVAL_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_ASSIGNMENT_INTERVAL_MS)));
    }

    /// Returns the group's override clamped to the broker's bounds, or the broker's value if the
    /// group has no valid override.
    static int value(
            Map<String, String> overrides,
            Setting<Integer> setting,
            int inherited,
            int min,
            int max) {
        String text = overrides.get(setting.name());
        return text != null && StoredValue.of(setting, text).value() instanceof Integer value
                ? Math.clamp(value, min, Math.max(min, max))
                : inherited;
    }
}
