package dev.odradek.broker.plugin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.MetricSettings;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A class of the user's.
///
/// @param setting that names it
public record PluginClass(String setting, String name) {
    /// @return null where the setting names none
    static @Nullable PluginClass of(BrokerConfig config, Setting<@Nullable String> setting) {
        String name = config.get(setting);
        return name == null ? null : new PluginClass(setting.name(), name);
    }

    /// Those of a setting that names several.
    ///
    /// @param names separated by commas; null for none
    static List<PluginClass> ofList(String setting, @Nullable String names) {
        return names == null
                ? List.of()
                : Stream.of(names.split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .map(name -> new PluginClass(setting, name))
                        .toList();
    }

    /// Those of a setting that names several.
    public static List<PluginClass> all(Setting<List<String>> setting, BrokerConfig config) {
        return config.get(setting).stream()
                .map(name -> new PluginClass(setting.name(), name))
                .toList();
    }

    /// Those of `metric.reporters`, without Kafka's own for JMX that is there by default: JMX has
    /// the node's metrics anyway.
    public static List<PluginClass> reporters(BrokerConfig config) {
        Setting<List<String>> setting = MetricSettings.METRIC_REPORTERS;
        return all(setting, config).stream()
                .filter(each -> !setting.defaultValue().contains(each.name()))
                .toList();
    }

    /// Why the node cannot start with it.
    public InvalidSettingException refusal(String problem) {
        return InvalidSettingException.of(setting, name, problem);
    }

    @Override
    public String toString() {
        return setting + "=" + name;
    }
}
