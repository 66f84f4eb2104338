package dev.odradek.broker.config.file;

import java.util.Map;
import java.util.Set;

/// Supplies the values of variables such as `${provider:path:key}`. Source: Kafka ConfigProvider.
public interface ValueSource extends AutoCloseable {
    /// @param path empty if the variable has no path
    /// @return the values of the keys that the provider knows
    /// @throws InvalidSettingException if the provider fails
    Map<String, String> get(String path, Set<String> keys);

    @Override
    default void close() {}

    /// Creates the providers that are not built in.
    interface Factory {
        /// @param setting the setting that names the class
        /// @param parameters the provider's parameters from the properties, by name
        /// @throws InvalidSettingException if the provider cannot be created
        ValueSource open(String setting, String className, Map<String, String> parameters);
    }
}
