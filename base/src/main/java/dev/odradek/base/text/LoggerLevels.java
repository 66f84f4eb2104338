package dev.odradek.base.text;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The loggers of this process and their levels, with Kafka's level names: FATAL, ERROR, WARN,
/// INFO, DEBUG, TRACE. Changes are not persisted, so a restart restores the configured levels.
///
/// Thread-safe.
public interface LoggerLevels {
    /// The name of the root logger.
    String ROOT = "root";

    /// Returns the effective level of each existing logger, whether its own or inherited, by logger
    /// name.
    Map<String, String> all();

    /// Changes the level of an existing logger.
    ///
    /// @param level the new level, or null to restore the level at startup
    void set(String logger, @Nullable String level);
}
