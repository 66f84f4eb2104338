package dev.odradek.broker.registry.rest;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.audit.Actor;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.wire.Principal;
import dev.odradek.wire.json.JsonText;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the changes of one client, and its failed attempts, in the format of the console's log.
/// Schemas, metadata and rules are never logged, because they may be large or secret.
public record RegistryAuditLog(Principal principal, InetAddress address) {
    private static final Logger log = LoggerFactory.getLogger(RegistryAuditLog.class);

    /// A serializer repeats a rejected registration for each record.
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    /// Keeps a long context from pushing the subject's name out of the line.
    private static final int CONTEXT_CHARS_MAX = 128;

    private static final String ACTION = "Registry action ";

    void succeeded(String action, Call call, Object result) {
        String details = input(call) + ", result " + LogText.line(JsonText.of(result));
        log.info(Actor.of(principal, address).succeeded(ACTION + action, details));
    }

    /// Omits the error's message, which may quote a schema.
    void failed(String action, Call call, Throwable failure) {
        Throwable cause = RegistryException.unwrap(failure);
        Object error =
                cause instanceof RegistryException known
                        ? known.code()
                        : cause.getClass().getSimpleName();
        String line = Actor.of(principal, address).failed(ACTION + action, error, input(call));
        failures.info(line.hashCode(), () -> line);
    }

    private static String input(Call call) {
        var fields = new LinkedHashMap<String, Object>();
        for (String flag : List.of("permanent", "force")) {
            if (call.flag(flag)) {
                fields.put(flag, true);
            }
        }
        List<String> variables = call.variables();
        Subject scope = variables.isEmpty() ? new Subject(call.context(), "") : call.subject();
        fields.put("subject", name(scope));
        if (variables.size() > 1) {
            fields.put("version", variables.get(1));
        }
        if (call.alias() instanceof Subject alias) {
            fields.put("alias", name(alias));
        }
        return LogText.line(JsonText.of(fields));
    }

    private static String name(Subject scope) {
        String context = scope.context();
        Subject shown =
                context.length() > CONTEXT_CHARS_MAX
                        ? new Subject(context.substring(0, CONTEXT_CHARS_MAX) + "...", scope.name())
                        : scope;
        return shown.isContext() ? shown.qualified() : shown.toString();
    }
}
