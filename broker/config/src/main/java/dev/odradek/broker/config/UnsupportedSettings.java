package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.Settings;
import java.util.Map;
import java.util.Objects;

/// Prevents the node from starting with a setting that is not implemented and must not be ignored.
/// Tiered storage is the only such feature.
public final class UnsupportedSettings {
    private UnsupportedSettings() {}

    /// @throws InvalidSettingException with a one-line message for the first such setting
    public static void check(BrokerConfig config) {
        for (Map.Entry<String, String> entry : config.effective().entrySet()) {
            Setting<?> setting =
                    Settings.find(Scope.BROKER, BrokerSynonyms.baseName(entry.getKey()));
            if (setting != null
                    && setting.supportLevel() == SupportLevel.UNSUPPORTED
                    && !Objects.equals(setting.parse(entry.getValue()), setting.defaultValue())) {
                String shown = setting.isSensitive() ? Password.HIDDEN : entry.getValue();
                throw new InvalidSettingException(
                        entry.getKey()
                                + "="
                                + shown
                                + ": tiered storage is not supported yet. Keep Apache Kafka on"
                                + " brokers that host topics with remote.storage.enable=true, and"
                                + " remove this setting only on other nodes");
            }
        }
        var _ = AuthorizerSettings.of(config);
    }
}
