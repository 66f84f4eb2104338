package dev.odradek.broker.console.api;

import dev.odradek.broker.console.cluster.Visitor;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// One thing that the console's pages can ask for, below `/console/api/`.
///
/// @param isPost whether it changes something
/// @param declaredPermissions not enforced here: only the action knows the resources, so it does
///   the checks. `NodeConsoleTest` verifies that it requires each of these. Empty if every
///   authenticated user may call the operation
public record Operation(
        boolean isPost, String path, List<Right> declaredPermissions, LaterAction action) {
    /// To do something to a resource.
    public record Right(AclOperation operation, ResourceType resource) {}

    /// Answers with an object of JSON, or throws a `Refusal`; on a worker, which it may hold.
    public interface Action {
        JsonObject answer(Visitor visitor, Input input);
    }

    /// As [Action], for what waits long: no worker is held meanwhile.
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
