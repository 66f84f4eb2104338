package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.setting.UpdateMode;
import dev.odradek.broker.config.table.OwnBalancerSettings;
import dev.odradek.broker.config.table.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which broker settings can be updated dynamically, and at which level. Source: Kafka
/// DynamicBrokerConfig.
public final class DynamicRules {
    /// Key store and trust store settings, which can be updated only with a listener prefix.
    static final Set<String> SSL_STORE_SETTINGS =
            Set.of(
                    "ssl.keystore.type",
                    "ssl.keystore.location",
                    "ssl.keystore.password",
                    "ssl.key.password",
                    "ssl.truststore.type",
                    "ssl.truststore.location",
                    "ssl.truststore.password",
                    "ssl.keystore.certificate.chain",
                    "ssl.keystore.key",
                    "ssl.truststore.certificates");

    /// Limits that can be set as a cluster default even with a listener prefix.
    private static final Set<String> LISTENER_LIMITS =
            Set.of("max.connections", "max.connection.creation.rate", "num.network.threads");

    private DynamicRules() {}

    /// Returns the definition of a broker setting, including dynamic-only ones, or null if the name
    /// is unknown.
    public static @Nullable Setting<?> find(String name) {
        Setting<?> setting = Settings.find(Scope.BROKER, name);
        return setting == null ? Settings.find(Scope.BROKER_AT_RUN_TIME, name) : setting;
    }

    /// Returns whether the setting, named without a prefix, can be updated dynamically.
    public static boolean isDynamic(String name) {
        Setting<?> setting = find(name);
        return setting != null && setting.mode() != UpdateMode.READ_ONLY;
    }

    /// Returns the usable entries of a stored configuration, each as [StoredValue] interprets it.
    ///
    /// @param forOneBroker whether the entries are per-broker settings rather than cluster defaults
    /// @param problems receives a one-line message for each entry that is not applied as written
    static Map<String, String> usable(
            Map<String, String> stored,
            boolean forOneBroker,
            DynamicVariables variables,
            List<String> problems) {
        Map<String, String> kept = new TreeMap<>(stored);
        kept.keySet()
                .removeIf(name ->
                        isStatic(name)
                                || SSL_STORE_SETTINGS.contains(name)
                                || (!forOneBroker && isPerBroker(name)));
        Map<String, String> read = new TreeMap<>();
        kept.forEach((name, text) -> {
            Setting<?> setting = dynamic(name);
            if (setting == null) {
                read.put(name, text);
                return;
            }
            if (OwnBalancerSettings.contains(name)) {
                if (forOneBroker) {
                    problems.add(name + " is ignored: it can be set only for the whole cluster");
                } else if (setting.tryParse(variables.apply(text)) == null) {
                    problems.add(BalancerConfigReader.problem(setting, text));
                } else {
                    read.put(name, text);
                }
                return;
            }
            StoredValue interpreted = StoredValue.of(setting, variables.apply(text), text);
            Object value = interpreted.value();
            String error =
                    value == null ? null : DynamicUpdateChecks.valueError(name, setting, value);
            if (error != null) {
                problems.add(name + " is ignored: " + error);
            } else if (interpreted.problem() == null) {
                read.put(name, text);
            } else {
                problems.add(interpreted.problem());
                if (value != null) {
                    read.put(name, SettingType.render(value));
                }
            }
        });
        return read;
    }

    /// Validates a complete dynamic configuration before it is stored.
    ///
    /// @param variables the resolved config provider variables, or null to skip values that contain
    ///   variables. The broker that can resolve those values validates them instead.
    /// @throws InvalidSettingException if a setting cannot be updated dynamically or a value is
    ///   invalid
    public static void check(
            Map<String, String> proposed,
            boolean forOneBroker,
            @Nullable DynamicVariables variables) {
        rejectMatching(
                proposed, DynamicRules::isStatic, "Cannot update these configs dynamically: ");
        rejectMatching(
                proposed,
                SSL_STORE_SETTINGS::contains,
                "These security configs can be dynamically updated only per-listener using the"
                        + " listener prefix: ");
        proposed.forEach((name, text) -> {
            Setting<?> setting = dynamic(name);
            if (setting == null || (variables == null && DynamicVariables.occurIn(text))) {
                return;
            }
            Object value = setting.tryParse(variables == null ? text : variables.apply(text));
            String error =
                    value == null
                            ? setting.invalidValueMessage(text)
                            : DynamicUpdateChecks.valueError(name, setting, value);
            if (error != null) {
                throw new InvalidSettingException(error);
            }
            if (value != null && setting.bounds().mistake(value) instanceof String mistake) {
                throw new InvalidSettingException(
                        "Invalid value %s for configuration %s: %s".formatted(text, name, mistake));
            }
            // A broker checks these with its whole configuration, and redacts variables in the
            // error.
            if (value != null && variables == null) {
                CrossChecks.checkAlone(setting, value);
            }
        });
        if (forOneBroker) {
            rejectMatching(
                    proposed,
                    OwnBalancerSettings::contains,
                    "These configs can be updated only for the whole cluster (--entity-default): ");
        } else {
            rejectMatching(
                    proposed,
                    DynamicRules::isPerBroker,
                    "Cannot update these configs at default cluster level, broker id must be"
                            + " specified: ");
        }
    }

    private static void rejectMatching(
            Map<String, String> proposed, Predicate<String> isInvalid, String line) {
        Set<String> found = new TreeSet<>(proposed.keySet());
        found.removeIf(isInvalid.negate());
        if (!found.isEmpty()) {
            throw new InvalidSettingException(line + "[" + String.join(", ", found) + "]");
        }
    }

    private static boolean isStatic(String name) {
        return Settings.find(Scope.BROKER, name) != null && !isDynamic(name);
    }

    private static boolean isPerBroker(String name) {
        if (BrokerSynonyms.hasListenerPrefix(name)) {
            return !LISTENER_LIMITS.contains(BrokerSynonyms.baseName(name));
        }
        Setting<?> setting = find(name);
        return setting != null && setting.mode() == UpdateMode.PER_BROKER;
    }

    /// Returns the definition of a dynamic setting, named with or without a listener prefix, or
    /// null if the setting is unknown or read-only.
    private static @Nullable Setting<?> dynamic(String name) {
        String base = BrokerSynonyms.baseName(name);
        return isDynamic(base) ? find(base) : null;
    }
}
