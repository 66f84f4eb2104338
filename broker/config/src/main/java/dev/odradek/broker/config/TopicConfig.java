package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.Synonym;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.config.table.TopicSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The effective settings of one topic: its overrides, then the broker's topic defaults, then the
/// built-in defaults.
///
/// Immutable. Create a new instance when the topic's overrides or the broker's configuration
/// change. Source: Kafka LogConfig, KafkaConfig.extractLogConfigMap.
public final class TopicConfig {
    private final Map<String, Object> values;
    private final Map<String, String> overrides;
    private final List<String> problems;

    private TopicConfig(
            Map<String, Object> values, Map<String, String> overrides, List<String> problems) {
        this.values = Map.copyOf(values);
        this.overrides = Map.copyOf(overrides);
        this.problems = List.copyOf(problems);
    }

    /// @param overrides the topic's raw overrides, which any release may have stored; each is
    ///   interpreted by [StoredValue], and unknown names are ignored
    public static TopicConfig of(BrokerConfig broker, Map<String, String> overrides) {
        Map<String, Object> values = new HashMap<>(brokerDefaults(broker));
        List<String> problems = new ArrayList<>();
        overrides.forEach((name, text) -> {
            Setting<?> setting = Settings.find(Scope.TOPIC, name);
            if (setting == null) {
                if (!name.equals(DownConversion.TOPIC_SETTING)) {
                    problems.add("Unknown topic config name: " + name + "; it is ignored");
                }
                return;
            }
            StoredValue stored = StoredValue.of(setting, text);
            put(values, setting, stored.value());
            if (stored.problem() != null) {
                problems.add(stored.problem());
            } else if (setting.equals(TopicSettings.REMOTE_STORAGE_ENABLE)
                    && Boolean.TRUE.equals(stored.value())
                    && !broker.get(TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)) {
                problems.add(
                        "remote.storage.enable=true has no effect on this broker, which keeps all"
                                + " segments locally until remote.log.storage.system.enable=true is set");
            }
        });
        return new TopicConfig(values, overrides, problems);
    }

    /// Returns the values for a topic without overrides, taken from the broker's settings where a
    /// synonym exists.
    static Map<String, Object> brokerDefaults(BrokerConfig broker) {
        Map<String, Object> values = new HashMap<>();
        for (Setting<?> setting : Settings.of(Scope.TOPIC).values()) {
            Object value = fromBroker(broker, setting);
            put(values, setting, value == null ? setting.defaultValue() : value);
        }
        put(values, TopicSettings.RETENTION_MS, LogTimes.retentionMs(broker));
        return values;
    }

    /// Returns the topic's override or the built-in default. Use it for settings that have no
    /// broker-level default.
    @SuppressWarnings("unchecked") // StoredValue holds a value of type T
    public static <T> T overrideOrDefault(Map<String, String> overrides, Setting<T> setting) {
        String text = overrides.get(setting.name());
        Object value = text == null ? null : StoredValue.of(setting, text).value();
        return value == null ? setting.defaultValue() : (T) value;
    }

    private static @Nullable Object fromBroker(BrokerConfig broker, Setting<?> setting) {
        for (Synonym synonym : setting.synonyms()) {
            Setting<?> brokerSetting = Settings.find(Scope.BROKER, synonym.name());
            Object value = brokerSetting == null ? null : broker.configured(brokerSetting);
            if (value != null) {
                return synonym.factor() == 1
                        ? value
                        : (Object) (((Number) value).longValue() * synonym.factor());
            }
        }
        return null;
    }

    private static void put(
            Map<String, Object> values, Setting<?> setting, @Nullable Object value) {
        if (value != null) {
            values.put(setting.name(), value);
        }
    }

    /// Returns the value of a topic setting; null only if the setting's type is nullable.
    @SuppressWarnings({"unchecked", "NullAway"}) // of() stores only values of this setting's type
    public <T extends @Nullable Object> T get(Setting<T> setting) {
        Object value = values.get(setting.name());
        return value == null ? setting.defaultValue() : (T) value;
    }

    /// The topic's raw overrides.
    public Map<String, String> overrides() {
        return overrides;
    }

    /// One-line descriptions of the overrides that are not applied as written; normally empty.
    public List<String> problems() {
        return problems;
    }

    /// Whether `cleanup.policy` includes compaction.
    public boolean isCompacted() {
        return get(TopicSettings.CLEANUP_POLICY).contains("compact");
    }

    /// Whether `cleanup.policy` includes deletion by age and size.
    public boolean isDeleted() {
        return get(TopicSettings.CLEANUP_POLICY).contains("delete");
    }
}
