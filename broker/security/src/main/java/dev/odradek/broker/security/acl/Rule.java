package dev.odradek.broker.security.acl;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.codec.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One permission that a request requires.
///
/// @param orOnCluster an operation on the cluster that, if allowed, satisfies this rule; null if
///   there is none
/// @param since the first request version to which the rule applies
/// @param until the last request version to which the rule applies
/// @param condition describes, for the manual, when the check applies; empty if it always does
/// @param <Q> the request type
/// @param <R> the response type
record Rule<Q extends Message, R extends Message>(
        AclOperation operation,
        ResourceType resource,
        Effect effect,
        @Nullable AclOperation orOnCluster,
        int since,
        int until,
        String condition,
        Check<Q, R> check) {

    /// The effect of a denial.
    enum Effect {
        /// The whole request fails with the authorization error of the resource type.
        REQUEST,
        /// Each denied resource in the request gets its own error.
        EACH,
        /// The denied resource is omitted from the response.
        FILTER
    }

    interface Check<Q extends Message, R extends Message> {
        void of(CheckedRequest<Q, R> request);
    }

    /// Returns the name of the resource that a request or element refers to, or null if the rule
    /// does not apply to it.
    interface ResourceNameFunction<T> {
        @Nullable String of(T named);
    }

    /// Like [ResourceNameFunction], for names that depend on the request as well as on the element.
    interface ContextualNameFunction<Q extends Message, R extends Message, I> {
        @Nullable String of(CheckedRequest<Q, R> request, I named);
    }

    /// Returns a rule with a custom check.
    static <Q extends Message, R extends Message> Rule<Q, R> of(
            AclOperation operation, ResourceType resource, Effect effect, Check<Q, R> check) {
        return new Rule<>(operation, resource, effect, null, 0, Short.MAX_VALUE, "", check);
    }

    /// Returns a rule that only documents a permission. The permission is enforced by the handler,
    /// or by the check of the next rule of the same API.
    static <Q extends Message, R extends Message> Rule<Q, R> elsewhere(
            AclOperation operation, ResourceType resource, Effect effect) {
        return of(operation, resource, effect, new Elsewhere<>());
    }

    /// A check that does not call the authorizer.
    private record Elsewhere<Q extends Message, R extends Message>() implements Check<Q, R> {
        @Override
        public void of(CheckedRequest<Q, R> request) {
            // The permission is checked elsewhere.
        }
    }

    boolean isChecked() {
        return !(check instanceof Elsewhere);
    }

    /// Returns a rule that authorizes the whole request against one resource.
    static <Q extends Message, R extends Message> Rule<Q, R> request(
            AclOperation operation, ResourceType resource, ResourceNameFunction<Q> resourceName) {
        return of(
                operation,
                resource,
                Effect.REQUEST,
                request -> {
                    String name = resourceName.of(request.message());
                    if (name != null && !request.isAllowed(operation, resource, name)) {
                        request.reject(resource.authorizationError());
                    }
                });
    }

    /// Returns a rule that authorizes the whole request against the cluster.
    static <Q extends Message, R extends Message> Rule<Q, R> cluster(AclOperation operation) {
        return request(operation, ResourceType.CLUSTER, _ -> ResourceType.CLUSTER_NAME);
    }

    /// Returns a rule that authorizes each element of a list against its own resource.
    ///
    /// @param elements returns the list in the request
    /// @param responseElements returns the list in the response that has one element per request
    ///   element
    static <Q extends Message, R extends Message, I, O> Rule<Q, R> each(
            AclOperation operation,
            ResourceType resource,
            Function<Q, @Nullable List<I>> elements,
            ResourceNameFunction<I> resourceName,
            Function<R, List<O>> responseElements) {
        return eachWithin(
                operation,
                resource,
                elements,
                (_, element) -> resourceName.of(element),
                responseElements);
    }

    static <Q extends Message, R extends Message, I, O> Rule<Q, R> eachWithin(
            AclOperation operation,
            ResourceType resource,
            Function<Q, @Nullable List<I>> elements,
            ContextualNameFunction<Q, R, I> resourceName,
            Function<R, List<O>> responseElements) {
        return of(
                operation,
                resource,
                Effect.EACH,
                request -> {
                    List<I> requested = elements.apply(request.message());
                    if (requested == null) {
                        return;
                    }
                    request.preauthorize(
                            operation,
                            resource,
                            Purpose.ACCESS,
                            requested,
                            element -> resourceName.of(request, element));
                    List<I> denied = List.of();
                    for (I element : requested) {
                        String name = resourceName.of(request, element);
                        if (name != null && !request.isAllowed(operation, resource, name)) {
                            denied = denied.isEmpty() ? new ArrayList<>() : denied;
                            denied.add(element);
                        }
                    }
                    if (!denied.isEmpty()) {
                        removeDenied(request, resource, requested, denied, responseElements);
                    }
                });
    }

    /// Removes the denied elements from the request, and adds an error entry for each of them to
    /// the response. The entries are taken from the error response to a request that contains only
    /// the denied elements.
    private static <Q extends Message, R extends Message, I, O> void removeDenied(
            CheckedRequest<Q, R> request,
            ResourceType resource,
            List<I> requested,
            List<I> denied,
            Function<R, List<O>> responseElements) {
        Set<I> deniedSet = Collections.newSetFromMap(new IdentityHashMap<>());
        deniedSet.addAll(denied);
        List<I> remaining = new ArrayList<>(requested);
        remaining.removeIf(deniedSet::contains);
        requested.clear();
        requested.addAll(denied);
        List<O> errors =
                responseElements.apply(request.buildErrorResponse(resource.authorizationError()));
        requested.clear();
        requested.addAll(remaining);
        request.onResponse(response -> responseElements.apply(response).addAll(errors));
    }

    /// Returns a rule that removes the resources that the client is not authorized for from a list
    /// in the response.
    static <Q extends Message, R extends Message, O> Rule<Q, R> filterResponse(
            AclOperation operation,
            ResourceType resource,
            Function<R, List<O>> responseElements,
            ResourceNameFunction<O> resourceName) {
        return of(
                operation,
                resource,
                Effect.FILTER,
                request ->
                        request.onResponse(response -> {
                            List<O> listed = responseElements.apply(response);
                            request.preauthorize(
                                    operation, resource, Purpose.FILTER, listed, resourceName::of);
                            listed.removeIf(each -> {
                                String name = resourceName.of(each);
                                return name != null
                                        && !request.isAllowed(
                                                operation, resource, name, Purpose.FILTER);
                            });
                        }));
    }

    /// Returns a rule that restricts the authorized operations in a response (KIP-430).
    static <Q extends Message, R extends Message> Rule<Q, R> authorizedOperations(
            ResourceType resource, Check<Q, R> check) {
        return when(
                "to see authorized operations",
                of(AclOperation.DESCRIBE, resource, Effect.FILTER, check));
    }

    /// Returns `rule`, waived for clients that may perform `instead` on the cluster.
    static <Q extends Message, R extends Message> Rule<Q, R> orOnCluster(
            AclOperation instead, Rule<Q, R> rule) {
        return new Rule<>(
                rule.operation,
                rule.resource,
                rule.effect,
                instead,
                rule.since,
                rule.until,
                rule.condition,
                rule.check);
    }

    /// Returns `rule`, restricted to `version` and later versions.
    static <Q extends Message, R extends Message> Rule<Q, R> since(int version, Rule<Q, R> rule) {
        return new Rule<>(
                rule.operation,
                rule.resource,
                rule.effect,
                rule.orOnCluster,
                version,
                rule.until,
                rule.condition,
                rule.check);
    }

    /// Returns `rule`, restricted to versions before `version`.
    static <Q extends Message, R extends Message> Rule<Q, R> before(int version, Rule<Q, R> rule) {
        return new Rule<>(
                rule.operation,
                rule.resource,
                rule.effect,
                rule.orOnCluster,
                rule.since,
                version - 1,
                rule.condition,
                rule.check);
    }

    /// Returns `rule` with a description of the requests that its check applies to.
    static <Q extends Message, R extends Message> Rule<Q, R> when(
            String condition, Rule<Q, R> rule) {
        return new Rule<>(
                rule.operation,
                rule.resource,
                rule.effect,
                rule.orOnCluster,
                rule.since,
                rule.until,
                condition,
                rule.check);
    }

    boolean appliesTo(int version) {
        return version >= since && version <= until;
    }
}
