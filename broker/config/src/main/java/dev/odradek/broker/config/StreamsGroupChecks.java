package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Validates the streams group settings that have one bound, and the lists of client tags, for both
/// brokers and groups. Source: Kafka 4.4.0 GroupCoordinatorConfig, GroupConfig.
public final class StreamsGroupChecks {
    private StreamsGroupChecks() {}

    /// @throws InvalidSettingException with a one-line message for the first violated constraint
    static void check(BrokerConfig config) {
        List<String> conflicts =
                conflicts(
                        config,
                        config.fileValues(),
                        StreamsGroupSettings.GROUP_STREAMS_TASK_OFFSET_INTERVAL_MS,
                        StreamsGroupSettings.GROUP_STREAMS_NUM_WARMUP_REPLICAS,
                        StreamsGroupSettings.GROUP_STREAMS_RACK_AWARE_ASSIGNMENT_TAGS);
        if (!conflicts.isEmpty()) {
            throw new InvalidSettingException(conflicts.getFirst());
        }
    }

    /// Returns a one-line message for each constraint that a group's overrides violate.
    public static List<String> conflicts(BrokerConfig broker, Map<String, String> overrides) {
        return conflicts(
                broker,
                overrides,
                GroupOverrideSettings.STREAMS_TASK_OFFSET_INTERVAL_MS,
                GroupOverrideSettings.STREAMS_NUM_WARMUP_REPLICAS,
                GroupOverrideSettings.STREAMS_RACK_AWARE_ASSIGNMENT_TAGS);
    }

    private static List<String> conflicts(
            BrokerConfig broker,
            Map<String, String> values,
            Setting<Integer> offsetInterval,
            Setting<Integer> warmups,
            Setting<List<String>> tags) {
        List<String> lines = new ArrayList<>();
        Setting<Integer> minInterval =
                StreamsGroupSettings.GROUP_STREAMS_MIN_TASK_OFFSET_INTERVAL_MS;
        if (value(broker, values, offsetInterval) instanceof Integer ms
                && ms < broker.get(minInterval)) {
            lines.add(
                    offsetInterval
                            + " must be greater than or equal to "
                            + minInterval
                            + "="
                            + broker.get(minInterval));
        }
        Setting<Integer> maxWarmups = StreamsGroupSettings.GROUP_STREAMS_MAX_WARMUP_REPLICAS;
        if (value(broker, values, warmups) instanceof Integer count
                && count > broker.get(maxWarmups)) {
            lines.add(
                    warmups
                            + " must be less than or equal to "
                            + maxWarmups
                            + "="
                            + broker.get(maxWarmups));
        }
        // The parsed list has no duplicates, so they are looked for in the text.
        List<String> keys =
                Stream.of(values.getOrDefault(tags.name(), "").split(",", -1))
                        .map(String::strip)
                        .toList();
        if (Set.copyOf(keys).size() < keys.size()) {
            lines.add(tags + " must not contain duplicate tag keys.");
        }
        return lines;
    }

    /// Returns the value of a broker setting or of a group's override, or null if the group has
    /// none.
    private static @Nullable Object value(
            BrokerConfig broker, Map<String, String> values, Setting<Integer> setting) {
        if (setting.scope() == Scope.BROKER) {
            return broker.get(setting);
        }
        String text = values.get(setting.name());
        return text == null ? null : StoredValue.of(setting, text).value();
    }
}
