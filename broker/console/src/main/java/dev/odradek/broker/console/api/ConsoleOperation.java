package dev.odradek.broker.console.api;

import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// An operation of the console API, under `/console/api/`.
///
/// @param isPost whether the operation changes state
/// @param declaredPermissions not enforced here: only the action knows the resources, so it does
///   the checks. `NodeConsoleTest` verifies that it requires each of these. Empty if every
///   authenticated user may call the operation
public record ConsoleOperation(
        boolean isPost,
        String path,
        List<RequiredPermission> declaredPermissions,
        AsyncAction action) {
    /// The permission to perform an operation on a resource type.
    public record RequiredPermission(AclOperation operation, ResourceType resource) {}

    /// Returns a JSON object or throws a `ConsoleException`. Runs on a worker, and may block it.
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

    public static ConsoleOperation post(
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
