package dev.odradek.broker.config;

import static dev.odradek.broker.config.ListenerPlan.names;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.CleanerSettings;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Limits on the dynamic updates that a running node can apply. Source: Kafka DynamicThreadPool,
/// DynamicRemoteLogConfig, DynamicListenerConfig, ConnectionQuotas.ListenerConnectionQuota.
public final class DynamicUpdateChecks {
    private static final List<Setting<Integer>> THREADS =
            List.of(
                    NodeSettings.NUM_IO_THREADS,
                    ReplicationSettings.NUM_REPLICA_FETCHERS,
                    LogSettings.NUM_RECOVERY_THREADS_PER_DATA_DIR,
                    NodeSettings.BACKGROUND_THREADS,
                    NetworkSettings.NUM_NETWORK_THREADS,
                    CleanerSettings.LOG_CLEANER_THREADS,
                    TieredStorageSettings.REMOTE_LOG_READER_THREADS,
                    TieredStorageSettings.REMOTE_LOG_MANAGER_COPIER_THREAD_POOL_SIZE,
                    TieredStorageSettings.REMOTE_LOG_MANAGER_EXPIRATION_THREAD_POOL_SIZE,
                    TieredStorageSettings.REMOTE_LOG_MANAGER_FOLLOWER_THREAD_POOL_SIZE);
    static final List<Setting<Integer>> CONNECTIONS =
            List.of(NetworkSettings.MAX_CONNECTIONS, NetworkSettings.MAX_CONNECTION_CREATION_RATE);
    private static final Set<String> LISTENER_LIMITS =
            Set.of("max.connections", "max.connection.creation.rate", "num.network.threads");

    private DynamicUpdateChecks() {}

    /// @throws InvalidSettingException with a one-line message for the first update that cannot be
    ///   applied dynamically
    public static void check(BrokerConfig before, BrokerConfig after) {
        for (Setting<Integer> setting : THREADS) {
            threads(setting, before.get(setting), after.get(setting));
        }
        for (Setting<Integer> setting : CONNECTIONS) {
            connections(setting, before.get(setting), after.get(setting));
            for (String listener : names(after.listeners().bound())) {
                connections(
                        setting,
                        before.getForListener(listener, setting),
                        after.getForListener(listener, setting));
            }
        }
        // A controller listener's own thread count is never read, so the file may have any text.
        Setting<Integer> network = NetworkSettings.NUM_NETWORK_THREADS;
        for (String listener : names(before.listeners().boundForBroker())) {
            threads(
                    network,
                    before.getForListener(listener, network),
                    after.getForListener(listener, network));
        }
        listeners(before, after);
    }

    /// @param changed the settings that an update sets
    /// @throws InvalidSettingException if a value is outside the bounds that other settings define
    public static void checkBounds(BrokerConfig config, Map<String, String> changed) {
        GroupChecks.checkUpdate(config, changed);
    }

    /// @throws InvalidSettingException if a listener that both plans bind changes its security
    ///   protocol
    static void checkProtocols(ListenerPlan before, ListenerPlan after) {
        for (Listener listener : before.bound()) {
            if (ListenerPlan.named(after.bound(), listener.name())
                    .filter(next -> next.protocol() != listener.protocol())
                    .isPresent()) {
                throw new InvalidSettingException(
                        "Security protocol cannot be updated for existing listener "
                                + listener.name());
            }
        }
    }

    /// Returns the error for a value that is valid in the properties file but never as a dynamic
    /// update, or null if the value is acceptable.
    ///
    /// @param name the setting name, with or without a listener prefix
    static @Nullable String valueError(String name, Setting<?> setting, Object value) {
        if (!(value instanceof Integer number) || number > 0) {
            return null;
        }
        if (CONNECTIONS.contains(setting)) {
            // With a limit of 0, no client could connect to undo the change.
            return "Invalid "
                    + name
                    + " "
                    + number
                    + ": must be at least 1, or no client could connect, not even to"
                    + " undo the change";
        }
        return THREADS.contains(setting)
                ? threadCountError(name, number) + ", value should be at least 1"
                : null;
    }

    private static void connections(Setting<Integer> setting, int before, int after) {
        String valueError = valueError(setting.name(), setting, after);
        if (valueError != null && after != before) {
            throw new InvalidSettingException(valueError);
        }
    }

    private static String threadCountError(String name, int count) {
        return "Dynamic thread count update validation failed for " + name + "=" + count;
    }

    private static void threads(Setting<Integer> setting, int before, int after) {
        String valueError = valueError(setting.name(), setting, after);
        if (valueError != null && after != before) {
            throw new InvalidSettingException(valueError);
        }
        String line = threadCountError(setting.name(), after);
        if (after < before / 2) {
            throw new InvalidSettingException(
                    line + ", value should be at least half the current value " + before);
        }
        if (after > before * 2L) {
            throw new InvalidSettingException(
                    line + ", value should not be greater than double the current value " + before);
        }
    }

    private static void listeners(BrokerConfig before, BrokerConfig after) {
        Set<String> names = names(after.listeners().bound());
        // Unlike in Kafka, a listener that an update has added can always be removed again.
        Set<String> advertised = new TreeSet<>(names(before.fileListeners().advertisedBroker()));
        advertised.retainAll(names(before.listeners().bound()));
        if (!names.containsAll(advertised)) {
            throw new InvalidSettingException(
                    "Advertised listeners '"
                            + advertised
                            + "' must be a subset of listeners '"
                            + names
                            + "'");
        }
        for (String name : names(before.listeners().bound())) {
            if (!names.contains(name)) {
                continue;
            }
            if (!staticListenerSettings(before, name).equals(staticListenerSettings(after, name))) {
                throw new InvalidSettingException(
                        "Configs cannot be updated dynamically for existing listener "
                                + name
                                + ", restart broker or create a new listener for update");
            }
        }
        checkProtocols(before.listeners(), after.listeners());
    }

    /// Returns the per-listener settings that cannot be updated while the listener is open.
    private static Map<String, String> staticListenerSettings(
            BrokerConfig config, String listener) {
        String prefix = BrokerConfig.listenerPrefix(listener);
        Map<String, String> values = new TreeMap<>();
        config.effective()
                .forEach((name, value) -> {
                    if (name.startsWith(prefix)
                            && !LISTENER_LIMITS.contains(name.substring(prefix.length()))
                            && !DynamicRules.SSL_STORE_SETTINGS.contains(
                                    name.substring(prefix.length()))) {
                        values.put(name, value);
                    }
                });
        return values;
    }
}
