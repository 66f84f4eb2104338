package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.broker.config.table.SslSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds dynamic settings that have no effect on this node, although DescribeConfigs reports them
/// as applied.
final class IneffectiveChanges {
    private static final String STARTUP_ONLY =
            "it is only read from the properties file at startup; set it there and restart the"
                    + " node";

    private IneffectiveChanges() {}

    /// @return a one-line warning for each such setting
    static List<String> of(BrokerConfig config) {
        Map<String, String> changes = new TreeMap<>(config.clusterDefaults());
        changes.putAll(config.brokerOverrides());
        List<String> lines = new ArrayList<>();
        boolean usesTls =
                config.listeners().bound().stream().anyMatch(each -> each.protocol().isTls());
        changes.forEach((name, value) -> {
            Setting<?> setting = DynamicRules.find(BrokerSynonyms.baseName(name));
            if (setting == null
                    || Objects.equals(
                            setting.parse(config.variables().apply(value)),
                            inFile(config, setting))) {
                return;
            }
            String reason = reason(name, setting, usesTls);
            if (reason != null) {
                String shown = setting.isSensitive() ? Password.HIDDEN : value;
                lines.add(name + "=" + shown + " has no effect: " + reason);
            }
        });
        return lines;
    }

    private static @Nullable Object inFile(BrokerConfig config, Setting<?> setting) {
        String text = config.fileValues().get(setting.name());
        return text == null ? setting.defaultValue() : setting.parse(text);
    }

    private static @Nullable String reason(String name, Setting<?> setting, boolean usesTls) {
        return switch (setting.supportLevel()) {
            case NO_EFFECT -> setting.noEffectReason();
            case READ_AT_STARTUP, FOR_SASL_LISTENERS -> STARTUP_ONLY;
            case SUPPORTED ->
                    hasIneffectivePrefix(name, setting)
                            ? "it cannot be set per listener; set " + setting + " instead"
                            : null;
            case FOR_TLS_LISTENERS ->
                    usesTls && setting.equals(SslSettings.SSL_ENGINE_FACTORY_CLASS)
                            ? STARTUP_ONLY
                            : null;
            case FOR_CONTROLLERS, UNSUPPORTED -> null;
        };
    }

    /// Returns whether the name has a listener prefix although the setting cannot be set per
    /// listener.
    static boolean hasIneffectivePrefix(String name, Setting<?> setting) {
        return BrokerSynonyms.hasListenerPrefix(name)
                && !DynamicUpdateChecks.CONNECTIONS.contains(setting)
                && !setting.equals(SecuritySettings.PRINCIPAL_BUILDER_CLASS)
                && !setting.equals(NetworkSettings.NUM_NETWORK_THREADS)
                && (setting.supportLevel() == SupportLevel.SUPPORTED
                        || setting.supportLevel() == SupportLevel.READ_AT_STARTUP);
    }
}
