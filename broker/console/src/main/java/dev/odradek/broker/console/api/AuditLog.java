package dev.odradek.broker.console.api;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.audit.Actor;
import dev.odradek.broker.config.LoggableValue;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.json.JsonObject;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs each attempt to change something, with its user, its input and its outcome.
final class AuditLog {
    private static final Logger log = LoggerFactory.getLogger(AuditLog.class);

    /// The input fields whose values are logged. All others are hidden, such as passwords and the
    /// contents of records.
    private static final Set<String> PUBLIC_FIELDS =
            Set.of(
                    "broker",
                    "compatibility",
                    "count",
                    "delete",
                    "entity",
                    "host",
                    "id",
                    "isNew",
                    "iterations",
                    "mechanism",
                    "mode",
                    "name",
                    "offset",
                    "operation",
                    "partition",
                    "partitions",
                    "pattern",
                    "permanent",
                    "permission",
                    "preview",
                    "principal",
                    "replicas",
                    "replicationFactor",
                    "resourceType",
                    "schemaType",
                    "source",
                    "stop",
                    "to",
                    "topic",
                    "topics",
                    "type",
                    "version");

    private AuditLog() {}

    /// Selects the parts of an operation's other fields that may be logged.
    interface Details {
        Details NONE = _ -> Map.of();

        /// Returns the logged values by field name. The input is not validated yet.
        Map<String, Object> of(Input input);
    }

    /// Runs an action, and logs it. The action's response must not contain secrets.
    static JsonObject run(
            String path,
            Details details,
            ConsoleOperation.Action action,
            ConsoleUser user,
            Input input) {
        Actor actor = Actor.of(user.connection().principal(), user.connection().clientAddress());
        String name = "Console action " + path;
        String request = describe(input, details.of(input));
        try {
            JsonObject response = action.handle(user, input);
            log.info(actor.succeeded(name, request + ", result " + response.toText()));
            return response;
        } catch (RuntimeException e) {
            Object error =
                    e instanceof ConsoleException known
                            ? known.error()
                            : e.getClass().getSimpleName();
            // The request is truncated because it needs no permission.
            log.info(actor.failed(name, error, LogText.line(request)));
            throw e;
        }
    }

    private static String describe(Input input, Map<String, Object> details) {
        var shown = new JsonObject();
        input.fields()
                .forEach((name, value) ->
                        shown.put(
                                name,
                                PUBLIC_FIELDS.contains(name) || !input.has(name)
                                        ? value
                                        : details.getOrDefault(name, Password.HIDDEN)));
        return shown.toText();
    }

    /// Returns the settings of a resource with their secret values hidden.
    static Object settings(ConfigResource.@Nullable Type type, @Nullable Object given) {
        if (type == null || !(given instanceof Map<?, ?> values)) {
            return Password.HIDDEN;
        }
        var shown = new JsonObject();
        values.forEach((name, value) ->
                shown.put(
                        name.toString(),
                        LoggableValue.of(type.code(), name.toString(), value.toString())));
        return shown;
    }
}
