package dev.odradek.broker.config.admin;

import java.util.Map;
import java.util.Optional;

/// The result of validating a change to the configuration of a resource.
public sealed interface ChangeOutcome {
    /// The change is valid and may be stored.
    ///
    /// @param written the values to store, by name; an empty `Optional` removes the setting.
    ///   Unchanged entries are omitted, except in broker configurations, because storing the same
    ///   value again makes a broker reload its files
    /// @param stored the complete configuration of the resource after the change
    record Accepted(Map<String, Optional<String>> written, Map<String, String> stored)
            implements ChangeOutcome {
        public Accepted {
            written = Map.copyOf(written);
            stored = Map.copyOf(stored);
        }
    }

    /// The change is rejected.
    ///
    /// @param errorCode Kafka's error code: 40 INVALID_CONFIG, 42 INVALID_REQUEST, 17
    ///   INVALID_TOPIC_EXCEPTION
    /// @param message a one-line error message
    record Rejected(short errorCode, String message) implements ChangeOutcome {
        static final short INVALID_CONFIG = 40;
        static final short INVALID_REQUEST = 42;

        static Rejected invalidConfig(String message) {
            return new Rejected(INVALID_CONFIG, message);
        }

        static Rejected invalidRequest(String message) {
            return new Rejected(INVALID_REQUEST, message);
        }
    }
}
