package dev.odradek.broker.plugin.kafka;

import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER;
import static dev.odradek.broker.config.table.SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.config.AbstractKafkaConfig;

/// Builds the configs that Kafka passes to the plug-ins of one listener: parsed values, with
/// listener-prefixed settings overriding global ones, plus the settings unknown to Kafka as
/// strings. Source: Kafka 4.3.1 ChannelBuilders.
final class ListenerConfigs {
    private static final String PROVIDERS = "config.providers";

    private ListenerConfigs() {}

    /// Must run with the plug-in class loader as the context class loader, because some classes are
    /// looked up by name.
    ///
    /// @throws InvalidSettingException if Kafka would reject the settings
    static Map<String, Object> of(BrokerConfig config, String listener) {
        Map<String, String> texts = new HashMap<>(config.effective());
        // The config provider variables have already been resolved.
        texts.keySet().removeIf(name -> name.startsWith(PROVIDERS));
        // Kafka's token validator started without an expected issuer before 4.4. The opt-out for
        // the audience would admit tokens that were rejected before; see NoAudienceHandler.
        if (texts.keySet().stream()
                .anyMatch(name -> name.endsWith(SASL_OAUTHBEARER_JWKS_ENDPOINT_URL.name()))) {
            texts.putIfAbsent(SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER.name(), "true");
        }
        String prefix = "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
        Map<String, Object> values;
        try {
            var parsed = new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, texts, false);
            values = new HashMap<>(parsed.valuesWithPrefixOverride(prefix));
        } catch (ConfigException e) {
            throw new InvalidSettingException(
                    e.getMessage() + " A custom class must be in a jar on CLASSPATH.");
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
