package dev.odradek.broker.logging;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The log output defined by a custom logging configuration.
///
/// Thread-safe.
public interface ConfiguredLog {
    /// The threshold of each logger, as a log4j level name, for Odradek's loggers and all those in
    /// the configuration. The root logger is "".
    Map<String, String> levels();

    /// Descriptions, for the operator, of the parts of the configuration that have no effect; empty
    /// if there are none.
    List<String> ignored();

    /// @param level a Kafka log level name
    void write(
            Instant time, String level, String logger, String message, @Nullable Throwable thrown);

    /// Flushes buffered output. No other method may be called afterward.
    void close();

    /// Loads the configuration named by the system properties.
    interface Opener {
        /// @param changed called whenever the configuration file changes, if it enables monitoring
        /// @throws UnusableConfigurationException if the configuration cannot be read or is empty
        ConfiguredLog open(Runnable changed) throws UnusableConfigurationException;
    }

    /// The logging configuration cannot be used. The message gives the reason.
    final class UnusableConfigurationException extends Exception {
        private static final long serialVersionUID = 1;

        public UnusableConfigurationException(String message) {
            super(message);
        }
    }
}
