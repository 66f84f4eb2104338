package dev.odradek.broker.console.api;

import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.json.Input;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// An operation of the console API, under `/console/api/`.
///
/// @param isPost whether the method is POST, which every change requires
/// @param declaredPermissions the permissions that the operation requires; empty if every
///   authenticated user may call it. The action enforces them, because only the action knows the
///   resources. `NodeConsoleTest` verifies that each declared permission is enforced
public record ConsoleOperation(
        boolean isPost,
        String path,
        List<RequiredPermission> declaredPermissions,
        AsyncAction action) {
    /// The permission to perform an operation on a resource type.
    public record RequiredPermission(AclOperation operation, ResourceType resource) {}

    /// The implementation of an operation: returns a JSON object or throws a `ConsoleException`.
    /// Runs on a worker thread, and may block.
    public interface Action {
        JsonObject handle(ConsoleUser user, Input input);
    }

    /// Like [Action], for operations that wait a long time and must not block a worker.
    public interface AsyncAction {
        CompletableFuture<JsonObject> handle(ConsoleUser user, Input input);
    }

    public static ConsoleOperation get(String path, Action action, RequiredPermission... declared) {
        return new ConsoleOperation(false, path, List.of(declared), immediate(action));
    }

    public static ConsoleOperation getAsync(
            String path, AsyncAction action, RequiredPermission... declared) {
        return new ConsoleOperation(false, path, List.of(declared), action);
    }

    /// Returns an operation that changes something, and is logged with its user.
    public static ConsoleOperation post(
            String path, Action action, RequiredPermission... declared) {
        return post(path, action, AuditLog.Details.NONE, declared);
    }

    static ConsoleOperation post(
            String path, Action action, AuditLog.Details details, RequiredPermission... declared) {
        return postUnlogged(
                path, (user, input) -> AuditLog.run(path, details, action, user, input), declared);
    }

    /// Like [#post], for an action that changes nothing if its input has the flag `preview`.
    static ConsoleOperation postWithPreview(
            String path, Action action, RequiredPermission... declared) {
        return postUnlogged(
                path,
                (user, input) ->
                        input.flag("preview")
                                ? action.handle(user, input)
                                : AuditLog.run(path, AuditLog.Details.NONE, action, user, input),
                declared);
    }

    static ConsoleOperation postUnlogged(
            String path, Action action, RequiredPermission... declared) {
        return new ConsoleOperation(true, path, List.of(declared), immediate(action));
    }

    private static AsyncAction immediate(Action action) {
        return (user, input) -> CompletableFuture.completedFuture(action.handle(user, input));
    }

    static RequiredPermission to(AclOperation operation, ResourceType resource) {
        return new RequiredPermission(operation, resource);
    }
}
