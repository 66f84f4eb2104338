package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// Explains the errors of a group coordinator. Kafka's default messages are meant for clients,
/// which retry by themselves.
final class CoordinatorErrors {
    private CoordinatorErrors() {}

    /// Like [ConsoleException#of].
    static ConsoleException of(ErrorCode error, @Nullable String message) {
        return ConsoleException.of(
                error,
                switch (error) {
                    case COORDINATOR_LOAD_IN_PROGRESS ->
                            "The group's coordinator is still loading its groups after a restart or a leader change; try again in a moment";
                    case NOT_COORDINATOR ->
                            "The group's coordinator is moving to another broker; try again in a moment";
                    default -> message;
                });
    }

    /// Like [ConsoleException#check].
    static void check(short code, @Nullable String message) {
        ErrorCode error = ErrorCode.of(code);
        if (error != ErrorCode.NONE) {
            throw of(error, message);
        }
    }
}
