package dev.odradek.broker.config.admin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.StoredValue;
import dev.odradek.broker.config.StreamsGroupChecks;
import dev.odradek.broker.config.admin.ChangeOutcome.Rejected;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import dev.odradek.wire.TopicNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Validates the overrides of a group against the broker's bounds. Source: Kafka
/// GroupConfig.validate.
final class GroupOverrides {
    /// A group setting and the broker settings that define its minimum and maximum.
    private record Bounded(
            Setting<Integer> value,
            @Nullable Setting<Integer> min,
            Setting<Integer> max,
            boolean onlyIfSet) {}

    private static final List<Bounded> BOUNDED =
            List.of(
                    new Bounded(
                            GroupOverrideSettings.CONSUMER_HEARTBEAT_INTERVAL_MS,
                            GroupSettings.GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS,
                            GroupSettings.GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.CONSUMER_SESSION_TIMEOUT_MS,
                            GroupSettings.GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS,
                            GroupSettings.GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.CONSUMER_ASSIGNMENT_INTERVAL_MS,
                            GroupSettings.GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS,
                            GroupSettings.GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS,
                            true),
                    new Bounded(
                            GroupOverrideSettings.SHARE_HEARTBEAT_INTERVAL_MS,
                            ShareGroupSettings.GROUP_SHARE_MIN_HEARTBEAT_INTERVAL_MS,
                            ShareGroupSettings.GROUP_SHARE_MAX_HEARTBEAT_INTERVAL_MS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.SHARE_SESSION_TIMEOUT_MS,
                            ShareGroupSettings.GROUP_SHARE_MIN_SESSION_TIMEOUT_MS,
                            ShareGroupSettings.GROUP_SHARE_MAX_SESSION_TIMEOUT_MS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.SHARE_RECORD_LOCK_DURATION_MS,
                            ShareGroupSettings.GROUP_SHARE_MIN_RECORD_LOCK_DURATION_MS,
                            ShareGroupSettings.GROUP_SHARE_MAX_RECORD_LOCK_DURATION_MS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.SHARE_DELIVERY_COUNT_LIMIT,
                            ShareGroupSettings.GROUP_SHARE_MIN_DELIVERY_COUNT_LIMIT,
                            ShareGroupSettings.GROUP_SHARE_MAX_DELIVERY_COUNT_LIMIT,
                            false),
                    new Bounded(
                            GroupOverrideSettings.SHARE_PARTITION_MAX_RECORD_LOCKS,
                            ShareGroupSettings.GROUP_SHARE_MIN_PARTITION_MAX_RECORD_LOCKS,
                            ShareGroupSettings.GROUP_SHARE_MAX_PARTITION_MAX_RECORD_LOCKS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.SHARE_ASSIGNMENT_INTERVAL_MS,
                            ShareGroupSettings.GROUP_SHARE_MIN_ASSIGNMENT_INTERVAL_MS,
                            ShareGroupSettings.GROUP_SHARE_MAX_ASSIGNMENT_INTERVAL_MS,
                            true),
                    new Bounded(
                            GroupOverrideSettings.STREAMS_HEARTBEAT_INTERVAL_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MIN_HEARTBEAT_INTERVAL_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MAX_HEARTBEAT_INTERVAL_MS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.STREAMS_SESSION_TIMEOUT_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MIN_SESSION_TIMEOUT_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MAX_SESSION_TIMEOUT_MS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.STREAMS_NUM_STANDBY_REPLICAS,
                            null,
                            StreamsGroupSettings.GROUP_STREAMS_MAX_STANDBY_REPLICAS,
                            false),
                    new Bounded(
                            GroupOverrideSettings.STREAMS_ASSIGNMENT_INTERVAL_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MIN_ASSIGNMENT_INTERVAL_MS,
                            StreamsGroupSettings.GROUP_STREAMS_MAX_ASSIGNMENT_INTERVAL_MS,
                            true));

    private GroupOverrides() {}

    /// @param proposed all proposed values of the group
    /// @param changed the new or changed values among them
    /// @param existing the current values
    /// @return null if the values are valid
    static @Nullable Rejected check(
            BrokerConfig broker,
            Map<String, String> proposed,
            Map<String, String> changed,
            Map<String, String> existing) {
        try {
            for (Map.Entry<String, String> entry : changed.entrySet()) {
                Setting<?> setting = Settings.find(Scope.GROUP, entry.getKey());
                if (setting == null) {
                    return Rejected.invalidConfig("Unknown group config name: " + entry.getKey());
                }
                setting.parse(entry.getValue());
            }
        } catch (InvalidSettingException e) {
            return Rejected.invalidConfig(e.line());
        }
        List<String> before = conflicts(broker, existing);
        for (String line : conflicts(broker, proposed)) {
            // Reject a conflict that is new or that involves a changed setting. Each message names
            // its settings, so a text search finds the second kind.
            if (!before.contains(line) || changed.keySet().stream().anyMatch(line::contains)) {
                return Rejected.invalidConfig(line);
            }
        }
        return null;
    }

    /// Returns a one-line message for each constraint that the group's values violate.
    private static List<String> conflicts(BrokerConfig broker, Map<String, String> values) {
        List<String> lines = new ArrayList<>();
        for (Bounded bounded : BOUNDED) {
            if (!bounded.onlyIfSet() || values.containsKey(bounded.value().name())) {
                checkBounds(broker, values, bounded, lines);
            }
        }
        checkLongerThanHeartbeat(
                broker,
                values,
                GroupOverrideSettings.CONSUMER_SESSION_TIMEOUT_MS,
                GroupOverrideSettings.CONSUMER_HEARTBEAT_INTERVAL_MS,
                lines);
        checkLongerThanHeartbeat(
                broker,
                values,
                GroupOverrideSettings.SHARE_SESSION_TIMEOUT_MS,
                GroupOverrideSettings.SHARE_HEARTBEAT_INTERVAL_MS,
                lines);
        checkLongerThanHeartbeat(
                broker,
                values,
                GroupOverrideSettings.STREAMS_SESSION_TIMEOUT_MS,
                GroupOverrideSettings.STREAMS_HEARTBEAT_INTERVAL_MS,
                lines);
        lines.addAll(StreamsGroupChecks.conflicts(broker, values));
        checkDeadLetterTopic(values, lines);
        return lines;
    }

    private static void checkDeadLetterTopic(Map<String, String> values, List<String> lines) {
        Setting<String> setting = GroupOverrideSettings.DLQ_TOPIC_NAME;
        String name = setting.parse(values.getOrDefault(setting.name(), ""));
        if (name.startsWith("__")) {
            lines.add(setting + ": DLQ topic name must not start with '__'");
        } else if (!name.isEmpty()) {
            TopicNames.validationError(name).ifPresent(error -> lines.add(setting + ": " + error));
        }
    }

    /// Returns the group's override, or else the broker's value.
    static int value(BrokerConfig broker, Map<String, String> overrides, Setting<Integer> setting) {
        String text = overrides.get(setting.name());
        if (text != null && StoredValue.of(setting, text).value() instanceof Integer own) {
            return own;
        }
        Setting<?> brokerSynonym =
                Settings.find(Scope.BROKER, setting.synonyms().getFirst().name());
        Object inherited = brokerSynonym == null ? null : broker.get(brokerSynonym);
        return inherited instanceof Integer number ? number : setting.defaultValue();
    }

    private static void checkBounds(
            BrokerConfig broker, Map<String, String> values, Bounded bounded, List<String> lines) {
        int value = value(broker, values, bounded.value());
        if (bounded.min() != null && value < broker.get(bounded.min())) {
            lines.add(bounded.value() + " must be greater than or equal to " + bounded.min());
        }
        if (value > broker.get(bounded.max())) {
            lines.add(bounded.value() + " must be less than or equal to " + bounded.max());
        }
    }

    private static void checkLongerThanHeartbeat(
            BrokerConfig broker,
            Map<String, String> values,
            Setting<Integer> session,
            Setting<Integer> heartbeat,
            List<String> lines) {
        if (value(broker, values, session) <= value(broker, values, heartbeat)) {
            lines.add(session + " must be greater than " + heartbeat);
        }
    }
}
