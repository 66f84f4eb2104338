package dev.odradek.broker.console.registry;

import org.jspecify.annotations.Nullable;

/// Signals that the registry cannot be used at present. The message is for console users, and the
/// cause for the node's log.
final class RegistryUnavailableException extends Exception {
    /// @param problem a predicate whose subject is the registry, such as `refused the connection`
    RegistryUnavailableException(String problem, @Nullable Throwable cause) {
        super("The schema registry " + problem, cause);
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
