package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.LaterKafkaSettings;
import dev.odradek.broker.config.table.MetricSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.QuotaSettings;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.config.table.SslSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Collects the warnings about a node's settings that are logged at startup.
final class StartupWarnings {
    private static final Pattern DOTTED_NAME = Pattern.compile("[a-z][\\w-]*\\.[\\w.-]+");

    private StartupWarnings() {}

    /// Returns the warnings about settings that are unknown or have no effect.
    static List<String> ofIgnored(BrokerConfig config) {
        List<String> warnings = new ArrayList<>();
        Set<String> unknown = new LinkedHashSet<>();
        Map<String, List<String>> ineffectiveByReason = new LinkedHashMap<>();
        List<String> notPerListener = new ArrayList<>();
        for (Map.Entry<String, String> entry : config.fileValues().entrySet()) {
            String name = entry.getKey();
            String baseName = BrokerSynonyms.baseName(name);
            Setting<?> setting = Settings.find(Scope.BROKER, baseName);
            if (LaterKafkaSettings.NO_EFFECT_REASONS.get(baseName) instanceof String reason) {
                ineffectiveByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(name);
            } else if (setting == null) {
                if (!belongsToPlugin(config, name) && !name.equals(DownConversion.BROKER_SETTING)) {
                    unknown.add(describeUnknown(name, entry.getValue()));
                }
            } else if (setting.supportLevel() == SupportLevel.NO_EFFECT
                    && !Objects.equals(setting.parse(entry.getValue()), setting.defaultValue())) {
                ineffectiveByReason
                        .computeIfAbsent(setting.noEffectReason(), _ -> new ArrayList<>())
                        .add(name);
            } else if (IneffectiveChanges.hasIneffectivePrefix(name, setting)) {
                notPerListener.add(name);
            } else if (setting.supportLevel() == SupportLevel.FOR_CONTROLLERS
                    && !config.isController()) {
                warnings.add(name + " is ignored because it only applies to controllers");
            }
        }
        if (!unknown.isEmpty()) {
            warnings.add(
                    "Unknown settings are "
                            + (hasPlugin(config) ? "passed to plug-ins: " : "ignored: ")
                            + String.join(", ", unknown));
        }
        ineffectiveByReason.forEach((reason, names) ->
                warnings.add(
                        "Settings have no effect because "
                                + reason
                                + ": "
                                + String.join(", ", names)));
        if (!notPerListener.isEmpty()) {
            warnings.add(
                    "Ignoring settings that cannot be set per listener: "
                            + String.join(", ", notPerListener));
        }
        return warnings;
    }

    /// If a line of a PEM key or a JAAS entry lacks its backslash, the next line becomes the name
    /// of a setting. Its only value is the Base64 padding.
    private static String describeUnknown(String name, String value) {
        String suggestion = suggestion(name);
        if (suggestion != null) {
            return name + " (did you mean " + suggestion + "?)";
        }
        boolean mayBeSecret = value.matches("[=;\\s]*") && !DOTTED_NAME.matcher(name).matches();
        return mayBeSecret
                ? Password.HIDDEN + " (no value; does the previous line lack a backslash?)"
                : name;
    }

    static List<String> of(BrokerConfig config) {
        List<String> warnings = new ArrayList<>(ofIgnored(config));
        List<String> controllerListeners = config.listeners().controllerNames();
        if (!config.isController() && controllerListeners.size() > 1) {
            warnings.add(
                    "Only the first entry of controller.listener.names="
                            + String.join(",", controllerListeners)
                            + " is used because process.roles does not include controller");
        }
        clientCertificates(config, warnings);
        heartbeat(config, warnings);
        return List.copyOf(warnings);
    }

    /// A SASL listener requests client certificates only if the setting has that listener's prefix.
    private static void clientCertificates(BrokerConfig config, List<String> warnings) {
        Setting<String> setting = SslSettings.SSL_CLIENT_AUTH;
        if (config.get(setting).equals(setting.defaultValue())) {
            return;
        }
        for (Listener listener : config.listeners().bound()) {
            if (listener.protocol() == SecurityProtocol.SASL_SSL
                    && !config.isSetForListener(listener.name(), setting)) {
                warnings.add(
                        setting
                                + "="
                                + config.get(setting)
                                + " does not apply to listener "
                                + listener.name()
                                + ", which uses SASL authentication; to request client"
                                + " certificates there, set "
                                + BrokerConfig.ofListener(listener.name(), setting));
            }
        }
    }

    private static void heartbeat(BrokerConfig config, List<String> warnings) {
        int heartbeatMs = config.get(NodeSettings.BROKER_HEARTBEAT_INTERVAL_MS);
        int sessionMs = config.get(NodeSettings.BROKER_SESSION_TIMEOUT_MS);
        if (2L * heartbeatMs > sessionMs) {
            warnings.add(
                    "broker.heartbeat.interval.ms="
                            + heartbeatMs
                            + " should be at most half of broker.session.timeout.ms="
                            + sessionMs
                            + ", or a broker may be fenced between two heartbeats");
        }
    }

    /// Returns whether a plug-in is configured that receives the whole properties file and may
    /// therefore use any name in it.
    private static boolean hasPlugin(BrokerConfig config) {
        boolean hasPolicy =
                config.get(NodeSettings.CREATE_TOPIC_POLICY_CLASS_NAME) != null
                        || config.get(NodeSettings.ALTER_CONFIG_POLICY_CLASS_NAME) != null;
        return (config.isController() && hasPolicy)
                || AuthorizerSettings.isCustomClass(config)
                || config.get(QuotaSettings.CLIENT_QUOTA_CALLBACK_CLASS) != null
                || !config.get(MetricSettings.KAFKA_METRICS_REPORTERS).isEmpty()
                || !MetricSettings.METRIC_REPORTERS
                        .defaultValue()
                        .containsAll(config.get(MetricSettings.METRIC_REPORTERS))
                || config.listeners().bound().stream()
                        .anyMatch(each -> config.hasCustomPrincipalBuilder(each.name()));
    }

    private static boolean belongsToPlugin(BrokerConfig config, String name) {
        return name.startsWith("config.providers.")
                || AuthorizerSettings.reads(config, name)
                || name.startsWith(
                        config.get(TieredStorageSettings.REMOTE_LOG_STORAGE_MANAGER_IMPL_PREFIX))
                || name.startsWith(
                        config.get(TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_IMPL_PREFIX));
    }

    /// Returns the setting with the most similar name, or null if none is close enough to suggest.
    private static @Nullable String suggestion(String name) {
        String nearest = null;
        int bestDistance = Math.clamp(name.length() / 4, 1, 3) + 1;
        for (String known : Settings.of(Scope.BROKER).keySet()) {
            int distance = EditDistance.between(name, known, bestDistance);
            if (distance < bestDistance) {
                bestDistance = distance;
                nearest = known;
            }
        }
        return nearest;
    }
}
