package dev.odradek.broker.plugin;

import org.jspecify.annotations.Nullable;

/// The class of a remote storage manager or of a remote log metadata manager.
///
/// @param pathSetting the setting with the plug-in's own class path
/// @param loader searches that class path first
public record ManagerClass(PluginClass pluginClass, String pathSetting, ClassLoader loader) {
    /// Whether the class file exists. The class is not loaded, so this needs none of Kafka's jars.
    boolean isInstalled() {
        return loader.getResource(pluginClass.name().replace('.', '/') + ".class") != null;
    }

    /// Returns why [PluginGuard] keeps the plug-in from running, or null if it does not.
    public @Nullable String skipMessage() {
        try {
            PluginGuard.beforeCreating(
                    pluginClass, Class.forName(pluginClass.name(), false, loader));
            return null;
        } catch (PluginGuard.SkippedException e) {
            return e.getMessage();
        } catch (ClassNotFoundException | LinkageError e) {
            throw pluginClass.invalid("cannot be loaded: " + e);
        }
    }

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the class file does not
    ///   exist
    void requireInstalled() {
        if (!isInstalled()) {
            throw pluginClass.invalid(
                    "the class was not found; add its jar to "
                            + pathSetting
                            + ", where a directory of jars is written as directory/*");
        }
    }
}
