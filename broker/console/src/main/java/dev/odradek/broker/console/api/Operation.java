package dev.odradek.broker.console.api;

import dev.odradek.broker.console.cluster.Visitor;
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
public record Operation(
        boolean isPost, String path, List<Right> declaredPermissions, LaterAction action) {
    /// The permission to perform an operation on a resource type.
    public record Right(AclOperation operation, ResourceType resource) {}

    /// Returns a JSON object or throws a `ConsoleException`. Runs on a worker, and may block it.
    public interface Action {
        JsonObject answer(Visitor visitor, Input input);
    }

    /// Like [Action], for operations that wait a long time and must not block a worker.
    public interface LaterAction {
        CompletableFuture<JsonObject> answer(Visitor visitor, Input input);
    }

    public static Operation get(String path, Action action, Right... declared) {
        return new Operation(false, path, List.of(declared), now(action));
    }

    public static Operation getLater(String path, LaterAction action, Right... declared) {
        return new Operation(false, path, List.of(declared), action);
    }

    public static Operation post(String path, Action action, Right... declared) {
        return new Operation(true, path, List.of(declared), now(action));
    }

    private static LaterAction now(Action action) {
        return (visitor, input) -> CompletableFuture.completedFuture(action.answer(visitor, input));
    }

    static Right to(AclOperation operation, ResourceType resource) {
        return new Right(operation, resource);
    }
}
