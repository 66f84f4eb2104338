package dev.odradek.broker.registry.rest;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.registry.rules.ConfigFields;
import dev.odradek.broker.registry.rules.Level;
import dev.odradek.broker.registry.rules.Lookups;
import dev.odradek.broker.registry.rules.Mode;
import dev.odradek.broker.registry.rules.Scopes;
import dev.odradek.broker.registry.state.Fields;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.metadata.AclOperation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The routes that read and change configs and modes.
record ScopeRoutes(Responses responses, Scopes scopes) {
    /// The name of the level in requests and their responses.
    private static final String REQUESTED_LEVEL = "compatibility";

    private static final int CONFIG_CHARS_MAX = 16_000;

    List<RestRoute> routes() {
        return Stream.of("", "/*")
                .flatMap(scope ->
                        Stream.of(
                                new RestRoute("GET", "config" + scope, this::config),
                                new RestRoute(
                                        "PUT",
                                        "config" + scope,
                                        "config/update",
                                        this::updateConfig),
                                new RestRoute(
                                        "DELETE",
                                        "config" + scope,
                                        "config/delete",
                                        this::deleteConfig),
                                new RestRoute("GET", "mode" + scope, this::mode),
                                new RestRoute("PUT", "mode" + scope, "mode/update", this::setMode),
                                new RestRoute(
                                        "DELETE", "mode" + scope, "mode/delete", this::deleteMode)))
                .toList();
    }

    private static Subject readable(Call call) {
        Subject scope = call.scope();
        if (!scope.isContext()) {
            call.permissions().require(AclOperation.DESCRIBE, scope);
        }
        return scope;
    }

    /// Whether the settings of a scope's context are hidden from the client. Those of the default
    /// context, and the global ones, apply to everybody.
    private static boolean isContextHidden(Call call, RegistryState state, Subject scope) {
        Subject context = scope.ofContext();
        Permissions permissions = call.permissions();
        boolean exists =
                Scopes.isConfigured(state, context)
                        || !Lookups.subjectsOf(state.versions(), scope.context()).isEmpty();
        return exists
                && !context.equals(Subject.ROOT)
                && !context.equals(Subject.GLOBAL)
                && !permissions.mayReadAnyIn(state.versions(), scope.context())
                && !permissions.allowsOnCluster(AclOperation.ALTER_CONFIGS)
                && !permissions.allowsOnCluster(AclOperation.DESCRIBE_CONFIGS);
    }

    /// A subject's inherited settings are those of its context.
    private static void requireVisible(Call call, RegistryState state, Subject scope) {
        if ((scope.isContext() || inherits(call)) && isContextHidden(call, state, scope)) {
            call.permissions().requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
        }
    }

    private static Subject alterable(Call call) {
        Subject scope = call.scope();
        if (scope.isContext()) {
            call.permissions().requireOnCluster(AclOperation.ALTER_CONFIGS);
        } else {
            call.permissions().require(AclOperation.ALTER_CONFIGS, scope);
        }
        return scope;
    }

    private static boolean inherits(Call call) {
        return call.variables().isEmpty() || call.flag("defaultToGlobal");
    }

    private CompletableFuture<RestResponse> config(Call call) {
        Subject scope = readable(call);
        return responses.item(state -> {
            requireVisible(call, state, scope);
            Map<String, Object> config =
                    inherits(call) ? scopes.config(state, scope) : Scopes.ownConfig(state, scope);
            if (config == null) {
                throw Code.NO_LEVEL.because(
                        "Subject '%s' does not have subject-level compatibility configured", scope);
            }
            return config;
        });
    }

    private CompletableFuture<RestResponse> updateConfig(Call call) {
        Subject scope = alterable(call);
        Map<String, Object> accepted =
                call.body(Code.INVALID_LEVEL, body -> configFields(body, scope));
        if (call.request().body().length() > CONFIG_CHARS_MAX) {
            throw Code.TOO_LARGE.because(
                    "A config must not exceed %d characters", CONFIG_CHARS_MAX);
        }
        // Errors about the records of the topic would reveal the schemas of the target.
        if (accepted.get(ConfigFields.ALIAS) instanceof String alias && !alias.isEmpty()) {
            call.permissions()
                    .require(AclOperation.DESCRIBE, Subject.parse(alias, scope.context()));
        }
        var stored = new LinkedHashMap<String, Object>();
        accepted.forEach((name, value) ->
                stored.put(name.equals(REQUESTED_LEVEL) ? Scopes.LEVEL : name, value));
        return responses
                .commit(call, Scopes.updateConfig(scope, stored), _ -> loggable(accepted))
                .thenCompose(_ -> Responses.constant(accepted));
    }

    /// Hides metadata and rules, and puts free text last, where a line is truncated.
    private static Map<String, Object> loggable(Map<String, Object> config) {
        var shown = new LinkedHashMap<>(config);
        shown.replaceAll((_, value) -> value instanceof Map<?, ?> ? Password.HIDDEN : value);
        for (String name : List.of(ConfigFields.ALIAS, ConfigFields.GROUP)) {
            if (shown.get(name) instanceof Object text) {
                shown.putLast(name, text);
            }
        }
        return shown;
    }

    /// Responds with the config that applied before, as far as the client may read it.
    private CompletableFuture<RestResponse> deleteConfig(Call call) {
        Subject scope = alterable(call);
        return responses
                .commit(call, Scopes.deleteConfig(scope), _ -> Map.of())
                .thenCompose(before ->
                        Responses.constant(
                                isContextHidden(call, before, scope)
                                        ? requireNonNull(Scopes.ownConfig(before, scope))
                                        : scopes.config(before, scope)));
    }

    private static Map<String, Object> configFields(Fields body, Subject scope) {
        var fields = new LinkedHashMap<String, Object>();
        // Tools send back what they have read, sometimes with a new level beside the old one.
        String name = body.textOrNull(body.has(REQUESTED_LEVEL) ? REQUESTED_LEVEL : Scopes.LEVEL);
        Level level = Level.named(name);
        if (level != null) {
            fields.put(REQUESTED_LEVEL, level.name());
        }
        fields.putAll(ConfigFields.read(body, scope));
        if (fields.isEmpty() || (name != null && level == null)) {
            throw Code.INVALID_LEVEL.because(
                    "Invalid compatibility level. Set '%s' to one of %s",
                    REQUESTED_LEVEL, List.of(Level.values()));
        }
        return fields;
    }

    private CompletableFuture<RestResponse> mode(Call call) {
        Subject scope = readable(call);
        return responses.item(state -> {
            requireVisible(call, state, scope);
            Mode mode = inherits(call) ? Scopes.mode(state, scope) : Scopes.ownMode(state, scope);
            if (mode == null) {
                throw Code.NO_MODE.because(
                        "Subject '%s' does not have subject-level mode configured", scope);
            }
            return fields(mode);
        });
    }

    private CompletableFuture<RestResponse> setMode(Call call) {
        Subject scope = alterable(call);
        Mode mode = Mode.named(call.body(Code.INVALID_MODE, body -> body.text(Scopes.MODE)));
        if (mode == null) {
            throw Code.INVALID_MODE.because(
                    "Invalid mode. Set 'mode' to one of %s", List.of(Mode.values()));
        }
        if (mode == Mode.IMPORT) {
            call.permissions().requireOnCluster(AclOperation.ALTER_CONFIGS);
        }
        return responses.write(
                call, Scopes.setMode(scope, mode, call.flag("force")), ScopeRoutes::fields);
    }

    private CompletableFuture<RestResponse> deleteMode(Call call) {
        return responses.write(call, Scopes.deleteMode(alterable(call)), ScopeRoutes::fields);
    }

    private static Map<String, Object> fields(Mode mode) {
        return Map.of(Scopes.MODE, mode.name());
    }
}
