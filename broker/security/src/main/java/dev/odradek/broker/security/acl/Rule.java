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

/// One thing that a client must be allowed to do for what it asks.
///
/// @param orOnCluster who may do this to the cluster need not be allowed the rest
/// @param since first version of the request that the rule is about
/// @param until last one
/// @param <Q> the request
/// @param <R> the response
record Rule<Q extends Message, R extends Message>(
        AclOperation operation,
        ResourceType resource,
        Effect effect,
        @Nullable AclOperation orOnCluster,
        int since,
        int until,
        Check<Q, R> check) {

    /// What happens to what is not allowed.
    enum Effect {
        /// The whole request gets the error.
        REQUEST,
        /// Each resource that the request names gets the error by itself.
        EACH,
        /// The answer does not mention it.
        LEFT_OUT
    }

    interface Check<Q extends Message, R extends Message> {
        void of(CheckedRequest<Q, R> request);
    }

    /// Tells the name of the resource that something is about; null when the rule has nothing to do
    /// with it.
    interface Naming<T> {
        @Nullable String of(T named);
    }

    /// The same, where that takes more than the element of the request.
    interface NamingWithin<Q extends Message, R extends Message, I> {
        @Nullable String of(CheckedRequest<Q, R> request, I named);
    }

    /// A rule with a check of its own.
    static <Q extends Message, R extends Message> Rule<Q, R> of(
            AclOperation operation, ResourceType resource, Effect effect, Check<Q, R> check) {
        return new Rule<>(operation, resource, effect, null, 0, Short.MAX_VALUE, check);
    }

    /// A rule that is not checked here but by the handler, or together with the next one.
    static <Q extends Message, R extends Message> Rule<Q, R> elsewhere(
            AclOperation operation, ResourceType resource, Effect effect) {
        return of(operation, resource, effect, new Elsewhere<>());
    }

    /// Nothing is asked.
    private record Elsewhere<Q extends Message, R extends Message>() implements Check<Q, R> {
        @Override
        public void of(CheckedRequest<Q, R> request) {
            // by whoever does it
        }
    }

    boolean isChecked() {
        return !(check instanceof Elsewhere);
    }

    /// The whole request is about one resource.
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

    /// The whole request is about the cluster.
    static <Q extends Message, R extends Message> Rule<Q, R> cluster(AclOperation operation) {
        return request(operation, ResourceType.CLUSTER, _ -> ResourceType.CLUSTER_NAME);
    }

    /// Each element of a list is about a resource of its own.
    ///
    /// @param elements the list in the request
    /// @param answers the list in the response that has an element for each of the request's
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

    /// What is refused is answered as if it had been asked alone.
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

    /// The answer lists resources, and only those that the client may know of.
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

    /// Who may do `instead` to the cluster need not be allowed the rest.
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

    /// Only for that version and later ones.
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

    /// Only for versions below.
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
