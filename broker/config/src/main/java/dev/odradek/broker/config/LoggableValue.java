package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.UrlText;
import dev.odradek.broker.config.table.Settings;
import org.jspecify.annotations.Nullable;

/// Hides sensitive setting values for logging. Source: Kafka 4.3.1 KafkaConfig.loggableValue.
public final class LoggableValue {
    private static final int TOPIC = 2;
    private static final int BROKER = 4;
    private static final int BROKER_LOGGER = 8;
    private static final int CLIENT_METRICS = 16;
    private static final int GROUP = 32;

    private LoggableValue() {}

    /// @param resourceType Kafka's ID of the config resource type
    /// @return `[hidden]` for a password or an unknown setting, and the [UrlText] of a URL
    public static @Nullable String of(int resourceType, String name, @Nullable String value) {
        return switch (resourceType) {
            case BROKER_LOGGER, CLIENT_METRICS -> value;
            case TOPIC -> shown(Settings.find(Scope.TOPIC, name), value);
            case GROUP -> shown(Settings.find(Scope.GROUP, name), value);
            case BROKER -> {
                Setting<?> exact = DynamicRules.find(name);
                yield shown(
                        exact != null ? exact : DynamicRules.find(BrokerSynonyms.baseName(name)),
                        value);
            }
            default -> Password.HIDDEN;
        };
    }

    private static @Nullable String shown(@Nullable Setting<?> setting, @Nullable String value) {
        if (setting == null || setting.isSensitive()) {
            return Password.HIDDEN;
        }
        return value == null ? null : UrlText.ofSetting(setting.name(), value);
    }
}
