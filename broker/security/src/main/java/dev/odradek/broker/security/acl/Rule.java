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
/// @param <Q> the request type
/// @param <R> the response type
record Rule<Q extends Message, R extends Message>(
        AclOperation operation,
        ResourceType resource,
        Effect effect,
        @Nullable AclOperation orOnCluster,
        int since,
        int until,
        Check<Q, R> check) {

    /// The effect of a denial.
    enum Effect {
        /// The whole request fails with the error.
        REQUEST,
        /// Each denied resource in the request gets its own error.
        EACH,
        /// The denied resource is omitted from the response.
        LEFT_OUT
    }

    interface Check<Q extends Message, R extends Message> {
        void of(CheckedRequest<Q, R> request);
    }

    /// Returns the name of the resource that a request or element refers to, or null if the rule
    /// does not apply to it.
    interface Naming<T> {
        @Nullable String of(T named);
    }

    /// Like [Naming], for names that depend on the request as well as on the element.
    interface NamingWithin<Q extends Message, R extends Message, I> {
        @Nullable String of(CheckedRequest<Q, R> request, I named);
    }

    /// Returns a rule with a custom check.
    static <Q extends Message, R extends Message> Rule<Q, R> of(
            AclOperation operation, ResourceType resource, Effect effect, Check<Q, R> check) {
        return new Rule<>(operation, resource, effect, null, 0, Short.MAX_VALUE, check);
    }

    /// Returns a rule that is enforced by the handler, or together with the next rule, instead of
    /// here.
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
            AclOperation operation, ResourceType resource, Naming<Q> naming) {
        return of(
                operation,
                resource,
                Effect.REQUEST,
                request -> {
                    String name = naming.of(request.message());
                    if (name != null && !request.may(operation, resource, name)) {
                        request.refuse(resource.refusal());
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
    /// @param answers returns the list in the response that has one element per request element
    static <Q extends Message, R extends Message, I, O> Rule<Q, R> each(
            AclOperation operation,
            ResourceType resource,
            Function<Q, @Nullable List<I>> elements,
            Naming<I> naming,
            Function<R, List<O>> answers) {
        return eachWithin(
                operation, resource, elements, (_, element) -> naming.of(element), answers);
    }

    static <Q extends Message, R extends Message, I, O> Rule<Q, R> eachWithin(
            AclOperation operation,
            ResourceType resource,
            Function<Q, @Nullable List<I>> elements,
            NamingWithin<Q, R, I> naming,
            Function<R, List<O>> answers) {
        return of(
                operation,
                resource,
                Effect.EACH,
                request -> {
                    List<I> asked = elements.apply(request.message());
                    if (asked == null) {
                        return;
                    }
                    request.foresee(
                            operation,
                            resource,
                            Purpose.ACCESS,
                            asked,
                            element -> naming.of(request, element));
                    List<I> refused = List.of();
                    for (I element : asked) {
                        String name = naming.of(request, element);
                        if (name != null && !request.may(operation, resource, name)) {
                            refused = refused.isEmpty() ? new ArrayList<>() : refused;
                            refused.add(element);
                        }
                    }
                    if (!refused.isEmpty()) {
                        takeOut(request, resource, asked, refused, answers);
                    }
                });
    }

    /// Removes the denied elements from the request, and adds the errors that a request with only
    /// those elements would get to the response.
    private static <Q extends Message, R extends Message, I, O> void takeOut(
            CheckedRequest<Q, R> request,
            ResourceType resource,
            List<I> asked,
            List<I> refused,
            Function<R, List<O>> answers) {
        Set<I> isRefused = Collections.newSetFromMap(new IdentityHashMap<>());
        isRefused.addAll(refused);
        List<I> left = new ArrayList<>(asked);
        left.removeIf(isRefused::contains);
        asked.clear();
        asked.addAll(refused);
        List<O> errors = answers.apply(request.refused(resource.refusal()));
        asked.clear();
        asked.addAll(left);
        request.onResponse(response -> answers.apply(response).addAll(errors));
    }

    /// Returns a rule that removes the resources that the client is not authorized for from a list
    /// in the response.
    static <Q extends Message, R extends Message, O> Rule<Q, R> leftOut(
            AclOperation operation,
            ResourceType resource,
            Function<R, List<O>> answers,
            Naming<O> naming) {
        return of(
                operation,
                resource,
                Effect.LEFT_OUT,
                request ->
                        request.onResponse(response -> {
                            List<O> listed = answers.apply(response);
                            request.foresee(
                                    operation, resource, Purpose.FILTER, listed, naming::of);
                            listed.removeIf(each -> {
                                String name = naming.of(each);
                                return name != null
                                        && !request.may(operation, resource, name, Purpose.FILTER);
                            });
                        }));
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
                rule.check);
    }

    boolean concerns(int version) {
        return version >= since && version <= until;
    }
}
