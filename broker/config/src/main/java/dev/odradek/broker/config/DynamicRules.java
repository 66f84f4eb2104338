package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.setting.UpdateMode;
import dev.odradek.broker.config.table.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Which broker settings may be changed at run time, and at which level. Source: Kafka
/// DynamicBrokerConfig.
public final class DynamicRules {
    /// Only with a listener's prefix.
    static final Set<String> STORES =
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

    /// With a listener's prefix these too may be set for all brokers.
    private static final Set<String> LISTENER_LIMITS =
            Set.of("max.connections", "max.connection.creation.rate", "num.network.threads");

    private DynamicRules() {}

    /// The row of a broker setting, be it for files or for run time only; null when unknown.
    public static @Nullable Setting<?> find(String name) {
        Setting<?> setting = Settings.find(Scope.BROKER, name);
        return setting == null ? Settings.find(Scope.BROKER_AT_RUN_TIME, name) : setting;
    }

    /// Whether a setting, named without any prefix, may be changed at run time at all.
    public static boolean isDynamic(String name) {
        Setting<?> setting = find(name);
        return setting != null && setting.mode() != UpdateMode.READ_ONLY;
    }

    /// What of a stored map can be used, each entry as [StoredValue] reads it; the rest is left
    /// out.
    ///
    /// @param forOneBroker whether the map is one broker's own, rather than the cluster default
    /// @param problems gets a line for people about each entry that is not used as it says
    static Map<String, String> usable(
            Map<String, String> stored,
            boolean forOneBroker,
            DynamicVariables variables,
            List<String> problems) {
        Map<String, String> kept = new TreeMap<>(stored);
        kept.keySet()
                .removeIf(name ->
                        isStatic(name)
                                || STORES.contains(name)
                                || (!forOneBroker && isPerBroker(name)));
        Map<String, String> read = new TreeMap<>();
        kept.forEach((name, text) -> {
            Setting<?> setting = dynamic(name);
            if (setting == null) {
                read.put(name, text);
                return;
            }
            StoredValue counted = StoredValue.of(setting, variables.apply(text), text);
            Object value = counted.value();
            String refusal = value == null ? null : RunningChecks.refusal(name, setting, value);
            if (refusal != null) {
                problems.add(name + " is ignored: " + refusal);
            } else if (counted.problem() == null) {
                read.put(name, text);
            } else {
                problems.add(counted.problem());
                if (value != null) {
                    read.put(name, SettingType.render(value));
                }
            }
        });
        return read;
    }

    /// Checks a map that someone wants to store, as a whole.
    ///
    /// @param variables null to leave values with variables to the broker that can resolve them
    /// @throws InvalidSettingException with one line about what may not be changed, or is no valid
    ///   value
    public static void check(
            Map<String, String> wanted,
            boolean forOneBroker,
            @Nullable DynamicVariables variables) {
        refuse(wanted, DynamicRules::isStatic, "Cannot update these configs dynamically: ");
        refuse(
                wanted,
                STORES::contains,
                "These security configs can be dynamically updated only per-listener using the"
                        + " listener prefix: ");
        wanted.forEach((name, text) -> {
            Setting<?> setting = dynamic(name);
            if (setting == null || (variables == null && DynamicVariables.occurIn(text))) {
                return;
            }
            Object value = setting.admitted(variables == null ? text : variables.apply(text));
            String refusal =
                    value == null
                            ? setting.refusal(text)
                            : RunningChecks.refusal(name, setting, value);
            if (refusal != null) {
                throw new InvalidSettingException(refusal);
            }
        });
        if (!forOneBroker) {
            refuse(
                    wanted,
                    DynamicRules::isPerBroker,
                    "Cannot update these configs at default cluster level, broker id must be"
                            + " specified: ");
        }
    }

    private static void refuse(Map<String, String> wanted, Predicate<String> wrong, String line) {
        Set<String> found = new TreeSet<>(wanted.keySet());
        found.removeIf(wrong.negate());
        if (!found.isEmpty()) {
            throw new InvalidSettingException(line + "[" + String.join(", ", found) + "]");
        }
    }

    private static boolean isStatic(String name) {
        return Settings.find(Scope.BROKER, name) != null && !isDynamic(name);
    }

    private static boolean isPerBroker(String name) {
        if (BrokerSynonyms.isForOneListener(name)) {
            return !LISTENER_LIMITS.contains(BrokerSynonyms.baseName(name));
        }
        Setting<?> setting = find(name);
        return setting != null && setting.mode() == UpdateMode.PER_BROKER;
    }

    /// The row of a setting that may be changed at run time, with or without a listener's prefix.
    private static @Nullable Setting<?> dynamic(String name) {
        String base = BrokerSynonyms.baseName(name);
        return isDynamic(base) ? find(base) : null;
    }
}
