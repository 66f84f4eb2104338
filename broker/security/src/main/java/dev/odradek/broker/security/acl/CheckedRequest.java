package dev.odradek.broker.security.acl;

import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A request that is being checked against the [Rules]. Rules use this class to query the client's
/// permissions and to reject all or part of the request. The authorized part goes to the handler,
/// and [#complete] then adds the errors of the rejected part to the handler's response.
///
/// @param <Q> the request type
/// @param <R> the response type
final class CheckedRequest<Q extends Message, R extends Message> implements AuthorizationResult<R> {
    private final Api<Q, R> api;
    private final short version;
    private final Q message;
    private final Authorizer authorizer;
    private final Client client;
    private final Cluster cluster;
    private List<Consumer<R>> responseCallbacks = List.of();
    private @Nullable R errorResponse;

    /// Results of batched authorizer calls, made ahead of the individual checks.
    private Map<Action, Boolean> cachedResults = Map.of();

    /// The cluster state that rules need in addition to permissions.
    ///
    /// @param createsTopics whether a topic that a client names is created automatically on first
    ///   use
    record Cluster(ClusterImage image, boolean createsTopics, ForeignRegistry registry) {}

    CheckedRequest(
            Api<Q, R> api,
            short version,
            Q message,
            Authorizer authorizer,
            Client client,
            Cluster cluster) {
        this.api = api;
        this.version = version;
        this.message = message;
        this.authorizer = authorizer;
        this.client = client;
        this.cluster = cluster;
    }

    /// Applies the rules in order until one rejects the request.
    void check(List<Rule<Q, R>> rules) {
        try {
            for (Rule<Q, R> rule : rules) {
                if (errorResponse == null && rule.appliesTo(version) && !isWaived(rule)) {
                    rule.check().of(this);
                }
            }
        } catch (Authorizer.AuthorizerFailedException _) {
            reject(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private boolean isWaived(Rule<Q, R> rule) {
        AclOperation instead = rule.orOnCluster();
        return instead != null
                && isAllowed(
                        instead, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME, Purpose.FILTER);
    }

    @Override
    public @Nullable R errorResponse() {
        return errorResponse;
    }

    @Override
    public boolean isComplete() {
        return responseCallbacks.isEmpty();
    }

    @Override
    public R complete(R response) {
        responseCallbacks.forEach(callback -> callback.accept(response));
        return response;
    }

    // Methods for rules.

    short version() {
        return version;
    }

    Q message() {
        return message;
    }

    Client client() {
        return client;
    }

    Cluster cluster() {
        return cluster;
    }

    boolean isAllowed(AclOperation operation, ResourceType resource, String name) {
        return isAllowed(operation, resource, name, Purpose.ACCESS);
    }

    boolean isAllowed(AclOperation operation, ResourceType resource, String name, Purpose purpose) {
        var action = new Action(operation, resource, name, purpose);
        if (BrokerPermissions.isImpliedByClusterAction(api.key(), action)
                && isAllowed(
                        AclOperation.CLUSTER_ACTION,
                        ResourceType.CLUSTER,
                        ResourceType.CLUSTER_NAME,
                        Purpose.FILTER)) {
            return true;
        }
        Boolean known = cachedResults.get(action);
        return known == null ? authorizer.allows(client, action) : known;
    }

    /// Authorizes all elements of a list in one call, if the authorizer may block, and caches the
    /// results for [#isAllowed].
    ///
    /// @param resourceName returns the resource name of an element, or null if it has none
    <I> void preauthorize(
            AclOperation operation,
            ResourceType resource,
            Purpose purpose,
            List<I> elements,
            Function<I, @Nullable String> resourceName) {
        if (!authorizer.mayBlock() || elements.size() < 2) {
            return;
        }
        Map<String, Integer> referenceCounts = new LinkedHashMap<>();
        for (I element : elements) {
            String name = resourceName.apply(element);
            if (name != null) {
                referenceCounts.merge(name, 1, Integer::sum);
            }
        }
        List<Action> actions = new ArrayList<>(referenceCounts.size());
        referenceCounts.forEach((name, count) ->
                actions.add(new Action(operation, resource, name, purpose, count)));
        List<Boolean> results = authorizer.allows(client, actions);
        cachedResults = new HashMap<>(cachedResults);
        for (int i = 0; i < actions.size(); i++) {
            String name = actions.get(i).name();
            cachedResults.put(new Action(operation, resource, name, purpose), results.get(i));
        }
    }

    boolean isAllowedOnAny(AclOperation operation, ResourceType resource) {
        return authorizer.allowsAny(client, operation, resource);
    }

    /// Returns the subset of the operations that the client may perform.
    ///
    /// @param operations a bit set in which bit `n` represents the operation with code `n`
    int allowedOperations(int operations, ResourceType resource, String name) {
        List<Action> actions = new ArrayList<>(Integer.bitCount(operations));
        for (int remaining = operations; remaining != 0; remaining &= remaining - 1) {
            var operation = AclOperation.of(Integer.numberOfTrailingZeros(remaining));
            actions.add(new Action(operation, resource, name, Purpose.DESCRIPTION));
        }
        List<Boolean> results = authorizer.allows(client, actions);
        int allowedOperations = 0;
        for (int i = 0; i < actions.size(); i++) {
            if (results.get(i)) {
                allowedOperations |= 1 << actions.get(i).operation().code();
            }
        }
        return allowedOperations;
    }

    /// Returns the name of a topic in a request whose version determines whether topics are
    /// identified by name or by ID. Returns null for an unknown ID, including the zero ID; see
    /// [#topicName(Uuid)].
    ///
    /// @param idsSince the first version that uses topic IDs
    @Nullable String topicName(int idsSince, Uuid id, String name) {
        return version >= idsSince ? topicName(id) : name;
    }

    /// Returns the name of the topic with this ID, or null if the ID is unknown.
    ///
    /// An unknown ID cannot be authorized, so it must not be resolved later, when the topic may
    /// have appeared. Handlers on a broker ensure this with
    /// [dev.odradek.broker.dispatch.RequestContext#mayResolve]. If the request is handled anywhere
    /// else, the rule must remove the ID from the request.
    @Nullable String topicName(Uuid id) {
        TopicImage topic = cluster.image().topics().topic(id);
        return topic == null ? null : topic.name();
    }

    void reject(ErrorCode error) {
        errorResponse = complete(buildErrorResponse(error));
    }

    /// Returns the error response for the current content of the request.
    R buildErrorResponse(ErrorCode error) {
        return api.errorReply(message, version, error);
    }

    void respondWith(R response) {
        errorResponse = response;
    }

    void onResponse(Consumer<R> callback) {
        if (responseCallbacks.isEmpty()) {
            responseCallbacks = new ArrayList<>(2);
        }
        responseCallbacks.add(callback);
    }
}
