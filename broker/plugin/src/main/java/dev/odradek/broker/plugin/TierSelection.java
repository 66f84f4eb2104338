package dev.odradek.broker.plugin;

import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_CLASS_NAME;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_CLASS_PATH;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_IMPL_PREFIX;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_STORAGE_MANAGER_CLASS_NAME;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_STORAGE_MANAGER_CLASS_PATH;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_STORAGE_MANAGER_IMPL_PREFIX;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.OwnSettings;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Selects a plug-in or the built-in implementation for the store and for the catalog of tiered
/// storage. No class is loaded.
public final class TierSelection {
    private static final String AIVEN = "io.aiven.kafka.tieredstorage.RemoteStorageManager";

    /// @param plugin null for the built-in store
    /// @param description names the store and the reason for the choice, for the log
    /// @param hasAivenLayout whether the store keeps its objects as the built-in store does
    public record Store(@Nullable ManagerClass plugin, String description, boolean hasAivenLayout) {
        private static Store builtIn(String reason) {
            return new Store(null, "the built-in store" + reason, true);
        }
    }

    private final BrokerConfig config;
    private final Plugins plugins;

    public TierSelection(BrokerConfig config, Plugins plugins) {
        this.config = config;
        this.plugins = plugins;
    }

    public Store store() {
        PluginClass named = PluginClass.of(config, REMOTE_LOG_STORAGE_MANAGER_CLASS_NAME);
        if (named == null) {
            return Store.builtIn("");
        }
        boolean isAiven = named.name().equals(AIVEN);
        String instead = " instead of " + named.name() + ", because ";
        if (config.get(OwnSettings.REMOTE_STORE).equals("builtin")) {
            return Store.builtIn(
                    instead
                            + OwnSettings.REMOTE_STORE
                            + "=builtin is set"
                            + (isAiven ? "" : ". It reads only the layout of Aiven's plug-in"));
        }
        ManagerClass plugin =
                plugins.managerClass(named, REMOTE_LOG_STORAGE_MANAGER_CLASS_PATH, config);
        return isAiven && !plugin.isInstalled()
                ? Store.builtIn(instead + "that plug-in is not installed")
                : new Store(plugin, "the plug-in " + named.name(), isAiven);
    }

    /// Returns the custom metadata manager, or null if Kafka's default class selects the built-in
    /// catalog.
    public @Nullable ManagerClass catalogPlugin() {
        Setting<String> setting = REMOTE_LOG_METADATA_MANAGER_CLASS_NAME;
        String name = config.get(setting);
        return name.equals(setting.defaultValue())
                ? null
                : plugins.managerClass(
                        new PluginClass(setting.name(), name),
                        REMOTE_LOG_METADATA_MANAGER_CLASS_PATH,
                        config);
    }

    /// Returns the `rsm.config.*` settings without that prefix.
    public Map<String, String> storeSettings() {
        return withPrefix(config.get(REMOTE_LOG_STORAGE_MANAGER_IMPL_PREFIX));
    }

    /// Returns the `rlmm.config.*` settings without that prefix.
    Map<String, String> catalogSettings() {
        return withPrefix(config.get(REMOTE_LOG_METADATA_MANAGER_IMPL_PREFIX));
    }

    private Map<String, String> withPrefix(String prefix) {
        Map<String, String> found = new TreeMap<>();
        config.fileValues()
                .forEach((name, value) -> {
                    if (name.startsWith(prefix) && !name.equals(prefix)) {
                        found.put(name.substring(prefix.length()), value);
                    }
                });
        return found;
    }
}
