package dev.odradek.base.text;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The loggers of this process and their levels, by Kafka's names of them: FATAL, ERROR, WARN,
/// INFO, DEBUG, TRACE. Levels are not stored: a restart begins with the usual ones.
///
/// Thread-safe.
public interface LoggerLevels {
    /// The logger above all others.
    String ROOT = "root";

    /// The loggers that exist, by name, each with the level that holds for it, be it its own or
    /// that of a logger above.
    Map<String, String> all();

    /// Changes the level of a logger that exists.
    ///
    /// @param level null to have that of the start again
    void set(String logger, @Nullable String level);
}
