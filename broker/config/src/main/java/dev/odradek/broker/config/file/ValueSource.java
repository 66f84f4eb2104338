package dev.odradek.broker.config.file;

import java.util.Map;
import java.util.Set;

/// Knows the values behind variables like `${provider:path:key}`. Source: Kafka ConfigProvider.
public interface ValueSource extends AutoCloseable {
    /// @param path empty where the variable has none
    /// @return the values of those keys that it knows
    /// @throws InvalidSettingException when it cannot be asked, with one line
    Map<String, String> get(String path, Set<String> keys);

    @Override
    default void close() {}

    /// Makes sources of classes that are not built in.
    interface Factory {
        /// @param setting that names the class
        /// @param parameters what the properties give to that provider, by name
        /// @throws InvalidSettingException when there can be no such source, with one line
        ValueSource open(String setting, String className, Map<String, String> parameters);
    }
}
