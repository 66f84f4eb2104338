package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import java.util.List;
import java.util.Map;

/// Validates the constraints between the group coordinator settings. Source: Kafka
/// GroupCoordinatorConfig, ShareGroupConfig.
final class GroupChecks {
    /// A setting and the two settings that define its minimum and maximum.
    private record Bounded(Setting<Integer> min, Setting<Integer> value, Setting<Integer> max) {}

    private static final List<Bounded> BOUNDED =
            List.of(
                    new Bounded(
                            GroupSettings.GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS,
                            GroupSettings.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS,
                            GroupSettings.GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS),
                    new Bounded(
                            GroupSettings.GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS,
                            GroupSettings.GROUP_CONSUMER_SESSION_TIMEOUT_MS,
                            GroupSettings.GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS),
                    new Bounded(
                            GroupSettings.GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS,
                            GroupSettings.GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS,
                            GroupSettings.GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS),
                    new Bounded(
                            ShareGroupSettings.GROUP_SHARE_MIN_HEARTBEAT_INTERVAL_MS,
                            ShareGroupSettings.GROUP_SHARE_HEARTBEAT_INTERVAL_MS,
                            ShareGroupSettings.GROUP_SHARE_MAX_HEARTBEAT_INTERVAL_MS),
                    new Bounded(
                            ShareGroupSettings.GROUP_SHARE_MIN_SESSION_TIMEOUT_MS,
                            ShareGroupSettings.GROUP_SHARE_SESSION_TIMEOUT_MS,
                            ShareGroupSettings.GROUP_SHARE_MAX_SESSION_TIMEOUT_MS),
                    new Bounded(
                            ShareGroupSettings.GROUP_SHARE_MIN_ASSIGNMENT_INTERVAL_MS,
                            ShareGroupSettings.GROUP_SHARE_ASSIGNMENT_INTERVAL_MS,
                            ShareGroupSettings.GROUP_SHARE_MAX_ASSIGNMENT_INTERVAL_MS),
                    new Bounded(
                            ShareGroupSettings.GROUP_SHARE_MIN_DELIVERY_COUNT_LIMIT,
                            ShareGroupSettings.GROUP_SHARE_DELIVERY_COUNT_LIMIT,
                            ShareGroupSettings.GROUP_SHARE_MAX_DELIVERY_COUNT_LIMIT),
                    new Bounded(
                            ShareGroupSettings.GROUP_SHARE_MIN_PARTITION_MAX_RECORD_LOCKS,
                            ShareGroupSettings.GROUP_SHARE_PARTITION_MAX_RECORD_LOCKS,
                            ShareGroupSettings.GROUP_SHARE_MAX_PARTITION_MAX_RECORD_LOCKS),
                    new Bounded(
                            ShareGroupSettings.GROUP_SHARE_MIN_RECORD_LOCK_DURATION_MS,
                            ShareGroupSettings.GROUP_SHARE_RECORD_LOCK_DURATION_MS,
                            ShareGroupSettings.GROUP_SHARE_MAX_RECORD_LOCK_DURATION_MS),
                    new Bounded(
                            StreamsGroupSettings.GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS,
                            StreamsGroupSettings.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS),
                    new Bounded(
                            StreamsGroupSettings.GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS,
                            StreamsGroupSettings.GROUP_STREAMS_SESSION_TIMEOUT_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS),
                    new Bounded(
                            StreamsGroupSettings.GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS,
                            StreamsGroupSettings.GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS));

    /// The settings whose stored values are clamped to their bounds instead of being rejected.
    private static final List<String> CLAMPED =
            List.of(
                    GroupSettings.GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS.name(),
                    ShareGroupSettings.GROUP_SHARE_ASSIGNMENT_INTERVAL_MS.name(),
                    StreamsGroupSettings.GROUP_STREAMS_ASSIGNMENT_INTERVAL_MS.name());

    private GroupChecks() {}

    /// @throws InvalidSettingException with a one-line message for the first violated constraint
    static void check(BrokerConfig config) {
        for (Bounded bounded : BOUNDED) {
            requireWithinBounds(config, bounded, config.get(bounded.value()));
        }
        longerThanHeartbeat(
                config,
                GroupSettings.GROUP_CONSUMER_SESSION_TIMEOUT_MS,
                GroupSettings.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS);
        longerThanHeartbeat(
                config,
                ShareGroupSettings.GROUP_SHARE_SESSION_TIMEOUT_MS,
                ShareGroupSettings.GROUP_SHARE_HEARTBEAT_INTERVAL_MS);
        longerThanHeartbeat(
                config,
                StreamsGroupSettings.GROUP_STREAMS_SESSION_TIMEOUT_MS,
                StreamsGroupSettings.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS);
        int standbys = config.get(StreamsGroupSettings.GROUP_STREAMS_NUM_STANDBY_REPLICAS);
        int maxStandbys = config.get(StreamsGroupSettings.GROUP_STREAMS_MAX_STANDBY_REPLICAS);
        require(
                standbys <= maxStandbys,
                StreamsGroupSettings.GROUP_STREAMS_NUM_STANDBY_REPLICAS,
                standbys,
                "must be at most group.streams.max.standby.replicas=" + maxStandbys);
        StreamsGroupChecks.check(config);
        int sessions = config.get(ShareGroupSettings.GROUP_SHARE_MAX_SHARE_SESSIONS);
        int shareSize = config.get(ShareGroupSettings.GROUP_SHARE_MAX_SIZE);
        require(
                sessions >= shareSize,
                ShareGroupSettings.GROUP_SHARE_MAX_SHARE_SESSIONS,
                sessions,
                "must be at least group.share.max.size=" + shareSize);
        List<String> assignors = config.get(ShareGroupSettings.GROUP_SHARE_ASSIGNORS);
        require(
                assignors.size() == 1,
                ShareGroupSettings.GROUP_SHARE_ASSIGNORS,
                String.join(",", assignors),
                "must contain exactly one assignor");
        List<String> protocols = config.get(GroupSettings.GROUP_COORDINATOR_REBALANCE_PROTOCOLS);
        require(
                protocols.contains("classic"),
                GroupSettings.GROUP_COORDINATOR_REBALANCE_PROTOCOLS,
                String.join(",", protocols),
                "must include classic");
    }

    /// Rejects new dynamic values outside their bounds. Only stored ones are clamped, because the
    /// bounds can change with a restart.
    static void checkUpdate(BrokerConfig config, Map<String, String> changed) {
        for (Bounded bounded : BOUNDED) {
            String text = changed.get(bounded.value().name());
            if (text != null && bounded.value().tryParse(text) instanceof Integer value) {
                requireWithinBounds(config, bounded, value);
            }
        }
    }

    private static void requireWithinBounds(BrokerConfig config, Bounded bounded, int value) {
        int min = config.get(bounded.min());
        int max = config.get(bounded.max());
        require(
                value >= min && value <= max,
                bounded.value(),
                value,
                "must be between "
                        + bounded.min()
                        + "="
                        + min
                        + " and "
                        + bounded.max()
                        + "="
                        + max);
    }

    /// Clamps the assignment intervals to their bounds. Source: Kafka
    /// GroupCoordinatorConfig.clampDynamicConfigs.
    static void clamp(Map<String, String> raw) {
        for (Bounded bounded : BOUNDED) {
            String text = raw.get(bounded.value().name());
            if (text != null && CLAMPED.contains(bounded.value().name())) {
                int min = read(raw, bounded.min());
                int max = read(raw, bounded.max());
                int value = bounded.value().parse(text);
                raw.put(
                        bounded.value().name(),
                        Integer.toString(Math.max(min, Math.min(max, value))));
            }
        }
    }

    private static int read(Map<String, String> raw, Setting<Integer> setting) {
        String text = raw.get(setting.name());
        return text == null ? setting.defaultValue() : setting.parse(text);
    }

    private static void longerThanHeartbeat(
            BrokerConfig config, Setting<Integer> session, Setting<Integer> heartbeat) {
        int sessionMs = config.get(session);
        int heartbeatMs = config.get(heartbeat);
        require(
                sessionMs > heartbeatMs,
                session,
                sessionMs,
                "must be greater than " + heartbeat + "=" + heartbeatMs);
    }

    private static void require(boolean condition, Setting<?> setting, Object value, String rule) {
        if (!condition) {
            throw new InvalidSettingException(
                    "Invalid value " + value + " for configuration " + setting + ": " + rule);
        }
    }
}
