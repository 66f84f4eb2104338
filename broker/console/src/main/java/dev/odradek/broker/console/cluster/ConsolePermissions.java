package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.json.ConsoleException;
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
/// Thread-safe. Must not be called on an event loop, because the authorizer may block.
public record ConsolePermissions(Authorization authorization) {
    public boolean allows(
            ConsoleUser user, AclOperation operation, ResourceType resource, String name) {
        return runCheck(
                user, () -> authorization.allows(user.context(0), operation, resource, name));
    }

    /// Like [#allows], for a resource that the user has requested. The authorizer logs a denial.
    boolean allowsAccess(
            ConsoleUser user, AclOperation operation, ResourceType resource, String name) {
        return runCheck(
                user, () -> authorization.allowsAccess(user.context(0), operation, resource, name));
    }

    public boolean allowsOnCluster(ConsoleUser user, AclOperation operation) {
        return allows(user, operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /// Returns a counter that changes whenever permissions may have changed.
    long changes(ConsoleUser user) {
        return authorization.changeCount(user.connection().role());
    }

    /// Whether the user may perform the operation on at least one possible resource of this type.
    public boolean allowsSome(ConsoleUser user, AclOperation operation, ResourceType resource) {
        return runCheck(user, () -> authorization.allowsAny(user.context(0), operation, resource));
    }

    /// Returns the elements on whose resources the user may perform the operation.
    <T> List<T> allowed(
            ConsoleUser user,
            AclOperation operation,
            ResourceType resource,
            List<T> all,
            Function<T, String> name) {
        return runCheck(
                user, () -> authorization.filter(user.context(0), operation, resource, all, name));
    }

    /// Runs a check on a thread where the authorizer may block, and waits for the result.
    private <T> T runCheck(ConsoleUser user, Supplier<T> check) {
        var result = new CompletableFuture<T>();
        authorization.run(
                user.connection().role(),
                () -> {
                    try {
                        result.complete(check.get());
                    } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                        result.completeExceptionally(e);
                    }
                });
        try {
            return result.get(NodeRequests.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Authorizer.AuthorizerFailedException known
                    ? known
                    : new IllegalStateException(e.getCause());
        } catch (TimeoutException _) {
            throw checkFailed("the authorizer timed out");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw checkFailed("the node is shutting down");
        }
    }

    /// Authorizes the user for a request that this broker will send to another broker. The other
    /// broker cannot do so, because it sees this broker's principal.
    <Q extends Message, R extends Message> AuthorizationResult<R> check(
            ConsoleUser user, Api<Q, R> api, Q request) {
        return runCheck(
                user,
                () ->
                        authorization.check(
                                ListenerRole.BROKER,
                                api,
                                user.context(api.highestVersion()),
                                request));
    }

    /// Filters the response to a request authorized by [#check], removing what the user is not
    /// authorized to see.
    <R extends Message> R complete(ConsoleUser user, AuthorizationResult<R> checked, R response) {
        return checked.isComplete() ? response : runCheck(user, () -> checked.complete(response));
    }

    /// @throws ConsoleException if the user lacks the permission
    public void require(
            ConsoleUser user, AclOperation operation, ResourceType resource, String name) {
        if (!allowsAccess(user, operation, resource, name)) {
            throw ConsoleException.of(
                    resource.authorizationError(),
                    "Access denied: this requires the "
                            + operation
                            + " permission on "
                            + resource
                            + " "
                            + name);
        }
    }

    /// Like [#require], for the cluster resource.
    public void requireOnCluster(ConsoleUser user, AclOperation operation) {
        require(user, operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    /// Returns the error for a permission check that could not be completed.
    public static ConsoleException checkFailed(String reason) {
        return ConsoleException.with(
                ConsoleException.UNAVAILABLE,
                ErrorCode.UNKNOWN_SERVER_ERROR,
                "Could not authorize the request: " + reason);
    }
}
