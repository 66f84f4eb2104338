package dev.odradek.broker.logging;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Where a logging configuration of the user's sends what is logged.
///
/// Thread-safe.
public interface ConfiguredLog {
    /// Least level by logger, of ours and of all that the configuration names; "" is the root. By
    /// the names that log4j has for levels.
    Map<String, String> levels();

    /// What of the configuration has no effect, in words for its author; empty when all has.
    List<String> ignored();

    /// @param level one of Kafka's
    void write(
            Instant time, String level, String logger, String message, @Nullable Throwable thrown);

    /// Writes what is still in memory; the last call.
    void close();

    /// Reads the configuration that the system properties name.
    interface Opener {
        /// @param changed called whenever the user has edited the configuration, if it asks to be
        ///   watched
        /// @throws UnusableConfigurationException when it cannot be read or says nothing
        ConfiguredLog open(Runnable changed) throws UnusableConfigurationException;
    }

    /// A logging configuration that cannot be used; the message says why.
    final class UnusableConfigurationException extends Exception {
        private static final long serialVersionUID = 1;

        public UnusableConfigurationException(String message) {
            super(message);
        }
    }
}
