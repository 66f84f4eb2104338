package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.SslSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds dynamic settings that have no effect on this node, although DescribeConfigs reports them
/// as applied.
final class IneffectiveChanges {

    private IneffectiveChanges() {}

    /// @return a one-line warning for each such setting
    static List<String> of(BrokerConfig config) {
        Map<String, String> changes = new TreeMap<>(config.clusterDefaults());
        changes.putAll(config.brokerOverrides());
        List<String> lines = new ArrayList<>();
        changes.forEach((name, value) -> {
            Setting<?> setting = DynamicRules.find(BrokerSynonyms.baseName(name));
            if (setting == null
                    || Objects.equals(
                            setting.parse(config.variables().apply(value)),
                            inFile(config, setting))) {
                return;
            }
            String reason = reason(name, setting, config.fileListeners().bound());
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

    private static @Nullable String reason(String name, Setting<?> setting, List<Listener> inFile) {
        return switch (setting.supportLevel()) {
            case NO_EFFECT -> setting.noEffectReason();
            case FOR_NEW_LISTENERS -> keptBy(inFile, name, _ -> true);
            case FOR_SASL_LISTENERS -> keptBy(inFile, name, SecurityProtocol::isSasl);
            case SUPPORTED ->
                    hasIneffectivePrefix(name, setting)
                            ? "it cannot be set per listener; set " + setting + " instead"
                            : null;
            case FOR_TLS_LISTENERS ->
                    setting.equals(SslSettings.SSL_ENGINE_FACTORY_CLASS)
                            ? keptBy(inFile, name, SecurityProtocol::isTls)
                            : null;
            case FOR_CONTROLLERS -> null;
        };
    }

    /// Returns why an authentication setting does not change the listeners of the properties file,
    /// or null if it applies to none of them.
    private static @Nullable String keptBy(
            List<Listener> inFile, String name, Predicate<SecurityProtocol> appliesTo) {
        List<String> kept =
                inFile.stream()
                        .filter(each -> appliesTo.test(each.protocol()))
                        .map(Listener::name)
                        .filter(each ->
                                !BrokerSynonyms.hasListenerPrefix(name)
                                        || name.startsWith(BrokerConfig.listenerPrefix(each)))
                        .toList();
        return kept.isEmpty()
                ? null
                : "it applies only to listeners that dynamic updates add, because the"
                        + " others authenticate before dynamic settings are known; to change "
                        + String.join(", ", kept)
                        + ", set it in the properties file and restart the node";
    }

    /// Returns whether the name has a listener prefix although the setting cannot be set per
    /// listener.
    static boolean hasIneffectivePrefix(String name, Setting<?> setting) {
        return BrokerSynonyms.hasListenerPrefix(name)
                && !DynamicUpdateChecks.CONNECTIONS.contains(setting)
                && !setting.equals(NetworkSettings.NUM_NETWORK_THREADS)
                && setting.supportLevel() == SupportLevel.SUPPORTED;
    }
}
