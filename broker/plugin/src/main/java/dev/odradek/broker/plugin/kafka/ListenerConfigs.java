package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.config.AbstractKafkaConfig;

/// The settings that Kafka tells the classes of one listener: its own before those for all, parsed;
/// and as text those that Kafka does not know. Source: Kafka 4.3.1 ChannelBuilders.
final class ListenerConfigs {
    private static final String PROVIDERS = "config.providers";

    private ListenerConfigs() {}

    /// Run among the user's classes, some of which it finds by name.
    ///
    /// @throws InvalidSettingException when Kafka would not start with them
    static Map<String, Object> of(BrokerConfig config, String listener) {
        Map<String, String> texts = new HashMap<>(config.effective());
        // What they tell has been filled in.
        texts.keySet().removeIf(name -> name.startsWith(PROVIDERS));
        String prefix = "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
        Map<String, Object> values;
        try {
            var parsed = new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, texts, false);
            values = new HashMap<>(parsed.valuesWithPrefixOverride(prefix));
        } catch (ConfigException e) {
            throw new InvalidSettingException(
                    e.getMessage() + " A class must be in a jar that CLASSPATH names.");
        }
        texts.forEach((name, text) -> {
            boolean isKnown =
                    values.containsKey(name)
                            || (name.startsWith(prefix)
                                    && values.containsKey(name.substring(prefix.length())))
                            || values.containsKey(name.substring(name.indexOf('.') + 1));
            if (!isKnown) {
                values.put(name, text);
            }
        });
        return values;
    }
}
