package dev.odradek.broker.config.admin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.BrokerSynonyms;
import dev.odradek.broker.config.DynamicRules;
import dev.odradek.broker.config.DynamicVariables;
import dev.odradek.broker.config.StoredValue;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.admin.ConfigEntry.ConfigValue;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Builds the DescribeConfigs entries for each resource type, sorted by name.
///
/// Sources and synonyms match Kafka's, including its quirks: if a topic's `retention.ms` comes from
/// `log.retention.hours` in the file, that source is not reported, because the synonym list starts
/// at the requested name. Source: Kafka ConfigHelper.
public final class ConfigEntries {
    private static final byte UNKNOWN_TYPE = 0;

    private ConfigEntries() {}

    /// Returns all settings of this broker, plus any unknown properties in its file.
    public static List<ConfigEntry> ofBroker(BrokerConfig config) {
        var names = new TreeSet<>(config.effective().keySet());
        for (Setting<?> setting : Settings.of(Scope.BROKER).values()) {
            if (!setting.isInternal()) {
                names.add(setting.name());
            }
        }
        return names.stream()
                .map(name -> brokerEntry(config, name, brokerValue(config, name), true))
                .toList();
    }

    /// Returns the dynamic cluster defaults.
    public static List<ConfigEntry> ofClusterDefault(BrokerConfig config) {
        return new TreeSet<>(config.clusterDefaults().keySet())
                .stream()
                        .map(name ->
                                brokerEntry(
                                        config, name, config.clusterDefaults().get(name), false))
                        .toList();
    }

    /// Returns the settings of a topic.
    ///
    /// @param overrides the topic's raw overrides
    public static List<ConfigEntry> ofTopic(BrokerConfig broker, Map<String, String> overrides) {
        TopicConfig topic = TopicConfig.of(broker, overrides);
        return entries(Scope.TOPIC, ConfigSource.TOPIC, overrides, broker, topic::get);
    }

    /// Returns the settings of a group.
    ///
    /// @param overrides the group's raw overrides
    /// @param defaultTaskAssignor the name that the first of `group.streams.assignors` reports
    public static List<ConfigEntry> ofGroup(
            BrokerConfig broker, Map<String, String> overrides, String defaultTaskAssignor) {
        return entries(
                Scope.GROUP,
                ConfigSource.GROUP,
                overrides,
                broker,
                setting -> groupDefault(broker, setting, defaultTaskAssignor));
    }

    private static @Nullable Object groupDefault(
            BrokerConfig broker, Setting<?> setting, String defaultTaskAssignor) {
        if (setting.equals(GroupOverrideSettings.STREAMS_ASSIGNOR_NAME)) {
            return defaultTaskAssignor;
        }
        Setting<?> brokerSynonym =
                setting.synonyms().isEmpty()
                        ? null
                        : Settings.find(Scope.BROKER, setting.synonyms().getFirst().name());
        return brokerSynonym == null ? setting.defaultValue() : broker.configured(brokerSynonym);
    }

    /// Returns the settings of a client metrics subscription.
    ///
    /// @param overrides the subscription's raw values
    public static List<ConfigEntry> ofClientMetrics(
            BrokerConfig broker, Map<String, String> overrides) {
        return entries(
                Scope.CLIENT_METRICS,
                ConfigSource.CLIENT_METRICS,
                overrides,
                broker,
                Setting::defaultValue);
    }

    /// Supplies the value of a setting that the resource does not override.
    private interface Fallback {
        @Nullable Object valueOf(Setting<?> setting);
    }

    private static List<ConfigEntry> entries(
            Scope scope,
            ConfigSource own,
            Map<String, String> overrides,
            BrokerConfig broker,
            Fallback fallback) {
        var names = new TreeSet<>(overrides.keySet());
        for (Setting<?> setting : Settings.of(scope).values()) {
            if (!setting.isInternal() || isSetOnBroker(broker, setting)) {
                names.add(setting.name());
            }
        }
        List<ConfigEntry> entries = new ArrayList<>();
        for (String name : names) {
            Setting<?> setting = Settings.find(scope, name);
            String raw = overrides.get(name);
            String value = setting == null ? null : shown(setting, value(setting, raw, fallback));
            List<ConfigValue> synonyms = new ArrayList<>();
            if (raw != null) {
                synonyms.add(new ConfigValue(name, value, own));
            }
            if (setting != null) {
                synonyms.addAll(inherited(broker, setting));
            }
            entries.add(entry(name, setting, value, false, synonyms));
        }
        return entries;
    }

    /// Whether the broker sets the default of a setting. That makes an internal setting visible.
    private static boolean isSetOnBroker(BrokerConfig broker, Setting<?> setting) {
        return setting.synonyms().stream()
                .anyMatch(synonym -> broker.effective().containsKey(synonym.name()));
    }

    private static @Nullable Object value(
            Setting<?> setting, @Nullable String raw, Fallback fallback) {
        Object own = raw == null ? null : StoredValue.of(setting, raw).value();
        return own == null ? fallback.valueOf(setting) : own;
    }

    private static List<ConfigValue> inherited(BrokerConfig broker, Setting<?> setting) {
        if (!setting.synonyms().isEmpty()) {
            String brokerSynonym = setting.synonyms().getFirst().name();
            return synonyms(
                    broker, brokerSynonym, BrokerSynonyms.of(brokerSynonym), setting.isSensitive());
        }
        String byDefault = shown(setting, setting.defaultValue());
        return setting.scope() == Scope.GROUP && byDefault != null
                ? List.of(new ConfigValue(setting.name(), byDefault, ConfigSource.DEFAULT))
                : List.of();
    }

    private static @Nullable String brokerValue(BrokerConfig config, String name) {
        String stored =
                config.brokerOverrides().getOrDefault(name, config.clusterDefaults().get(name));
        if (stored != null && DynamicVariables.occurIn(stored) && !isScalar(name)) {
            // Return the unresolved text, because a value from a config provider may be a secret
            // even if the setting is not sensitive.
            return stored;
        }
        Setting<?> setting = Settings.find(Scope.BROKER, name);
        return setting == null || setting.isInternal()
                ? config.effective().get(name)
                : shown(setting, config.configured(setting));
    }

    private static boolean isScalar(String name) {
        Setting<?> setting = DynamicRules.find(BrokerSynonyms.baseName(name));
        return setting != null && setting.type().isScalar();
    }

    private static ConfigEntry brokerEntry(
            BrokerConfig config, String name, @Nullable String value, boolean forOneBroker) {
        Setting<?> exact = DynamicRules.find(name);
        Setting<?> setting =
                exact != null ? exact : DynamicRules.find(BrokerSynonyms.baseName(name));
        boolean sensitive = setting == null || setting.isSensitive();
        List<ConfigValue> synonyms =
                synonyms(config, name, BrokerSynonyms.withListeners(name), sensitive).stream()
                        .filter(synonym ->
                                forOneBroker
                                        || synonym.source() == ConfigSource.DYNAMIC_DEFAULT_BROKER)
                        .toList();
        return entry(name, setting, value, !DynamicRules.isDynamic(name), synonyms);
    }

    private static ConfigEntry entry(
            String name,
            @Nullable Setting<?> setting,
            @Nullable String value,
            boolean readOnly,
            List<ConfigValue> synonyms) {
        boolean sensitive = setting == null || setting.isSensitive();
        return new ConfigEntry(
                name,
                sensitive ? null : value,
                synonyms.isEmpty() ? ConfigSource.DEFAULT : synonyms.getFirst().source(),
                readOnly,
                sensitive,
                synonyms,
                setting == null ? UNKNOWN_TYPE : setting.type().code(),
                setting == null ? null : setting.doc());
    }

    /// Returns the values of `names` in order of precedence, starting at the first entry for `name`
    /// itself.
    private static List<ConfigValue> synonyms(
            BrokerConfig config, String name, List<String> names, boolean sensitive) {
        List<ConfigValue> found = new ArrayList<>();
        add(found, names, config.brokerOverrides(), ConfigSource.DYNAMIC_BROKER, sensitive);
        add(found, names, config.clusterDefaults(), ConfigSource.DYNAMIC_DEFAULT_BROKER, sensitive);
        add(found, names, config.fileValues(), ConfigSource.STATIC_BROKER, sensitive);
        for (String each : names) {
            Setting<?> setting = Settings.find(Scope.BROKER, each);
            Object byDefault = setting == null ? null : setting.defaultValue();
            if (byDefault != null) {
                String text = sensitive ? null : SettingType.render(byDefault);
                found.add(new ConfigValue(each, text, ConfigSource.DEFAULT));
            }
        }
        return found.stream().dropWhile(value -> !value.name().equals(name)).toList();
    }

    private static void add(
            List<ConfigValue> found,
            List<String> names,
            Map<String, String> values,
            ConfigSource source,
            boolean sensitive) {
        for (String name : names) {
            String value = values.get(name);
            if (value != null) {
                found.add(new ConfigValue(name, sensitive ? null : value, source));
            }
        }
    }

    private static @Nullable String shown(Setting<?> setting, @Nullable Object value) {
        return value == null || setting.isSensitive() ? null : SettingType.render(value);
    }
}
