package dev.odradek.broker.request.config;

import dev.odradek.base.text.LoggerLevels;
import dev.odradek.controller.config.ConfigChange;
import dev.odradek.controller.config.ConfigChange.Operation;
import dev.odradek.controller.config.ResourceChanges;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes the levels of this node's loggers on an administrator's request. The changes of one
/// resource are applied together or not at all. Source: KIP-412, Kafka RuntimeLoggerManager.
final class LoggerChanges {
    private static final Logger log = LoggerFactory.getLogger(LoggerChanges.class);
    private static final List<String> LEVELS =
            List.of("FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");

    private final IntSupplier nodeId;
    private final LoggerLevels loggers;

    LoggerChanges(IntSupplier nodeId, LoggerLevels loggers) {
        this.nodeId = nodeId;
        this.loggers = loggers;
    }

    ApiError apply(ResourceChanges resource, boolean validateOnly) {
        ApiError error = checkNode(resource.name());
        Set<String> names = loggers.all().keySet();
        for (ConfigChange change : resource.changes()) {
            if (error.isFailure()) {
                return error;
            }
            error = check(change, names);
        }
        if (!error.isFailure() && !validateOnly) {
            resource.changes().forEach(this::apply);
        }
        return error;
    }

    private ApiError checkNode(String name) {
        try {
            int own = nodeId.getAsInt();
            return Integer.parseInt(name) == own
                    ? ApiError.NONE
                    : invalid("Unexpected node id. Expected " + own + ", but received " + name);
        } catch (NumberFormatException _) {
            return invalid("Node id must be an integer, but it is: " + name);
        }
    }

    private static ApiError check(ConfigChange change, Set<String> names) {
        String logger = change.name();
        Operation operation = change.operation();
        if (change.editsList()) {
            return invalid(
                    operation
                            + " is not allowed for the BROKER_LOGGER resource: use SET or DELETE");
        }
        if (!names.contains(logger)) {
            return new ApiError(
                    ErrorCode.INVALID_CONFIG,
                    "Logger "
                            + logger
                            + " does not exist! Describe the loggers of this node to list their"
                            + " names; the server's own loggers start with dev.odradek");
        }
        if (operation == Operation.DELETE) {
            return logger.equals(LoggerLevels.ROOT)
                    ? invalid("Removing the log level of the root logger is not allowed")
                    : ApiError.NONE;
        }
        return LEVELS.contains(String.valueOf(change.value()))
                ? ApiError.NONE
                : new ApiError(
                        ErrorCode.INVALID_CONFIG,
                        "Cannot set the log level of "
                                + logger
                                + " to "
                                + change.value()
                                + ": must be one of "
                                + String.join(", ", LEVELS));
    }

    private void apply(ConfigChange change) {
        boolean isSet = change.operation() == Operation.SET;
        loggers.set(change.name(), isSet ? change.value() : null);
        log.warn(
                "Updated the log level of {} to {}",
                change.name(),
                isSet ? change.value() : "its startup level");
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_REQUEST, message);
    }
}
