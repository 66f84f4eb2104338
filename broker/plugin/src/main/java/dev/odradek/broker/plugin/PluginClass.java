package dev.odradek.broker.plugin;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.MetricSettings;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The name of a plug-in class.
///
/// @param setting the setting that names the class
public record PluginClass(String setting, String name) {
    /// @return null if the setting names no class
    static @Nullable PluginClass of(BrokerConfig config, Setting<@Nullable String> setting) {
        String name = config.get(setting);
        return name == null ? null : new PluginClass(setting.name(), name);
    }

    /// Returns the classes in a list-valued setting.
    ///
    /// @param names comma-separated class names; null for none
    static List<PluginClass> ofList(String setting, @Nullable String names) {
        return names == null
                ? List.of()
                : Stream.of(names.split(","))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .map(name -> new PluginClass(setting, name))
                        .toList();
    }

    /// Returns the classes in a list-valued setting.
    public static List<PluginClass> all(Setting<List<String>> setting, BrokerConfig config) {
        return config.get(setting).stream()
                .map(name -> new PluginClass(setting.name(), name))
                .toList();
    }

    /// Returns the classes in `metric.reporters`, except Kafka's default JMX reporter, because JMX
    /// already has the node's metrics.
    public static List<PluginClass> reporters(BrokerConfig config) {
        Setting<List<String>> setting = MetricSettings.METRIC_REPORTERS;
        return all(setting, config).stream()
                .filter(each -> !setting.defaultValue().contains(each.name()))
                .toList();
    }

    /// Returns the exception for a problem with this class that prevents startup.
    public InvalidSettingException invalid(String problem) {
        return InvalidSettingException.external(
                InvalidSettingException.of(setting, name, problem).line());
    }

    @Override
    public String toString() {
        return setting + "=" + name;
    }
}
