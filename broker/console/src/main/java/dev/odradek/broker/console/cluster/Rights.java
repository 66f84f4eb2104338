package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.json.Refusal;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.acl.AuthorizationResult;
import dev.odradek.broker.security.acl.Authorizer;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/// Checks the permissions of console users with the node's authorizer.
///
/// Threads: any except event loops, because the authorizer may block.
public record Rights(Authorization authorization) {
    public boolean may(
            Visitor visitor, AclOperation operation, ResourceType resource, String name) {
        return ask(
                visitor, () -> authorization.allows(visitor.context(0), operation, resource, name));
    }

    public boolean mayOnCluster(Visitor visitor, AclOperation operation) {
        return may(visitor, operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /// Returns a counter that changes whenever permissions may have changed.
    long changes(Visitor visitor) {
        return authorization.changes(visitor.connection().role());
    }

    /// Whether the user may perform the operation on at least one possible resource of this type.
    public boolean maySome(Visitor visitor, AclOperation operation, ResourceType resource) {
        return ask(
                visitor, () -> authorization.allowsSome(visitor.context(0), operation, resource));
    }

    /// Returns the elements on whose resources the user may perform the operation.
    <T> List<T> allowed(
            Visitor visitor,
            AclOperation operation,
            ResourceType resource,
            List<T> all,
            Function<T, String> name) {
        return ask(
                visitor,
                () -> authorization.filter(visitor.context(0), operation, resource, all, name));
    }

    /// Runs a check on a thread where the authorizer may block, and waits for the result.
    private <T> T ask(Visitor visitor, Supplier<T> question) {
        var answer = new CompletableFuture<T>();
        authorization.run(
                visitor.connection().role(),
                () -> {
                    try {
                        answer.complete(question.get());
                    } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                        answer.completeExceptionally(e);
                    }
                });
        try {
            return answer.get(NodeRequests.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Authorizer.NoAnswerException known
                    ? known
                    : new IllegalStateException(e.getCause());
        } catch (TimeoutException _) {
            throw unknown("the authorizer timed out");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unknown("the node is shutting down");
        }
    }

    /// Checks a request that this broker sends to another one under its own principal.
    <Q extends Message, R extends Message> AuthorizationResult<R> check(
            Visitor visitor, Api<Q, R> api, Q request) {
        return ask(
                visitor,
                () ->
                        authorization.check(
                                ListenerRole.BROKER,
                                api,
                                visitor.context(api.highestStableVersion()),
                                request));
    }

    /// Filters the response to such a request, removing what the user may not see.
    <R extends Message> R complete(Visitor visitor, AuthorizationResult<R> checked, R response) {
        return checked.isWhole() ? response : ask(visitor, () -> checked.complete(response));
    }

    /// @throws Refusal if the user lacks the permission
    public void require(
            Visitor visitor, AclOperation operation, ResourceType resource, String name) {
        if (!may(visitor, operation, resource, name)) {
            throw Refusal.of(
                    resource.refusal(),
                    "Access denied: this requires the "
                            + operation
                            + " permission on "
                            + resource
                            + " "
                            + name);
        }
    }

    /// Like [#require], for the cluster resource.
    public void requireOnCluster(Visitor visitor, AclOperation operation) {
        require(visitor, operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /// Returns the error for a permission check that could not be completed.
    public static Refusal unknown(String reason) {
        return Refusal.with(
                Refusal.UNAVAILABLE,
                ErrorCode.UNKNOWN_SERVER_ERROR,
                "Could not authorize the request: " + reason);
    }
}
