package dev.odradek.broker.security.acl;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.broker.security.acl.CheckedRequest.Cluster;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The [Authorization] of a node with an authorizer, which enforces the [Rules].
final class EnforcedAuthorization implements Authorization {
    /// The first Fetch version with topic IDs. ShareFetch and ShareAcknowledge use them in all
    /// versions.
    private static final int FETCH_IDS_SINCE = 13;

    /// The API that is reported to the authorizer for HTTP clients. Authorizers expect an API key
    /// with each query, but an HTTP request has none, so a read-only API is used.
    private static final ApiKey HTTP_API = ApiKey.METADATA;

    private final Function<ListenerRole, Authorizer> authorizers;

    /// The threads that call the authorizer, by the role of the client's listener; empty if it
    /// never blocks. They reject tasks only at shutdown, which closes the connections.
    private final Map<ListenerRole, WorkerPool> workers;

    private final Supplier<ClusterImage> image;
    private final BooleanSupplier createsTopics;
    private final ForeignRegistry registry;

    EnforcedAuthorization(
            Function<ListenerRole, Authorizer> authorizers,
            Map<ListenerRole, WorkerPool> workers,
            Supplier<ClusterImage> image,
            BooleanSupplier createsTopics,
            ForeignRegistry registry) {
        this.authorizers = authorizers.andThen(MirrorStateAuthorizer::new);
        this.workers = Map.copyOf(workers);
        this.image = image;
        this.createsTopics = createsTopics;
        this.registry = registry;
    }

    @Override
    public boolean isEnabled() {
        return true;
    }

    @Override
    public List<RequestHandler<?, ?>> guard(List<RequestHandler<?, ?>> handlers) {
        List<RequestHandler<?, ?>> guarded = new ArrayList<>(handlers.size());
        for (RequestHandler<?, ?> handler : handlers) {
            boolean hasRules = false;
            for (ListenerRole role : handler.listeners()) {
                hasRules |= !Rules.of(role, handler.api()).isEmpty();
            }
            guarded.add(hasRules ? new AuthorizedHandler<>(handler, this) : handler);
        }
        return guarded;
    }

    /// The threads that call a blocking authorizer; null if the authorizer never blocks.
    @Nullable WorkerPool workers(ListenerRole role) {
        return workers.get(role);
    }

    /// Whether requests of an API are authorized before the handler runs, rather than only by the
    /// handler.
    boolean checksBeforeHandling(ListenerRole role, Api<?, ?> api) {
        return Rules.of(role, api).stream().anyMatch(Rule::isChecked);
    }

    @Override
    public void run(ListenerRole role, Runnable task) {
        WorkerPool pool = workers.get(role);
        if (pool == null) {
            task.run();
        } else {
            pool.tryExecute(task);
        }
    }

    @Override
    public <Q extends Message, R extends Message> CheckedRequest<Q, R> check(
            ListenerRole role, Api<Q, R> api, RequestContext context, Q message) {
        CheckedRequest<Q, R> request = request(role, api, context, message);
        request.check(Rules.of(role, api));
        return request;
    }

    @Override
    public <Q extends Message, R extends Message>
            BiFunction<RequestContext, Q, FetchAuthorization> fetchPermissions(Api<Q, R> api) {
        int topicIdsSince = api.key() == ApiKey.FETCH ? FETCH_IDS_SINCE : 0;
        return (context, message) ->
                new FetchAccess(
                        request(ListenerRole.BROKER, api, context, message),
                        topicIdsSince,
                        changeCount(ListenerRole.BROKER),
                        workers.get(ListenerRole.BROKER));
    }

    @Override
    public Set<String> describable(RequestContext context, Set<String> topics) {
        return allowedTopics(
                context, ApiKey.CONSUMER_GROUP_HEARTBEAT, AclOperation.DESCRIBE, topics);
    }

    @Override
    public Set<String> creatable(RequestContext context, Set<String> topics) {
        ApiKey api = ApiKey.STREAMS_GROUP_HEARTBEAT;
        return allowsOnCluster(context, api, AclOperation.CREATE, Purpose.FILTER)
                ? topics
                : allowedTopics(context, api, AclOperation.CREATE, topics);
    }

    @Override
    public boolean allowsDescribeCluster(RequestContext context) {
        return allowsOnCluster(
                context, ApiKey.DESCRIBE_CLUSTER, AclOperation.DESCRIBE, Purpose.ACCESS);
    }

    @Override
    public boolean allowsAccess(
            RequestContext context, AclOperation operation, ResourceType resource, String name) {
        var action = new Action(operation, resource, name, Purpose.ACCESS);
        return authorizer(context).allows(Client.of(context, HTTP_API), action);
    }

    @Override
    public boolean allows(
            RequestContext context, AclOperation operation, ResourceType resource, String name) {
        return !filter(context, operation, resource, List.of(name), Function.identity()).isEmpty();
    }

    @Override
    public boolean allowsAny(
            RequestContext context, AclOperation operation, ResourceType resource) {
        return authorizer(context).allowsAny(Client.of(context, HTTP_API), operation, resource);
    }

    @Override
    public <T> List<T> filter(
            RequestContext context,
            AclOperation operation,
            ResourceType resource,
            List<T> elements,
            Function<T, String> name) {
        return filter(context, HTTP_API, operation, resource, elements, name);
    }

    @Override
    public long changeCount(ListenerRole role) {
        return authorizers.apply(role).changeCount();
    }

    private boolean allowsOnCluster(
            RequestContext context, ApiKey api, AclOperation operation, Purpose purpose) {
        var action =
                new Action(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME, purpose);
        return authorizer(context).allows(Client.of(context, api), action);
    }

    private Set<String> allowedTopics(
            RequestContext context, ApiKey api, AclOperation operation, Set<String> topics) {
        List<String> names = List.copyOf(topics);
        return new HashSet<>(
                filter(context, api, operation, ResourceType.TOPIC, names, Function.identity()));
    }

    /// Queries the authorizer once for all elements.
    private <T> List<T> filter(
            RequestContext context,
            ApiKey api,
            AclOperation operation,
            ResourceType resource,
            List<T> elements,
            Function<T, String> name) {
        List<Action> actions = new ArrayList<>(elements.size());
        for (T element : elements) {
            actions.add(new Action(operation, resource, name.apply(element), Purpose.FILTER));
        }
        List<Boolean> results = authorizer(context).allows(Client.of(context, api), actions);
        List<T> allowed = new ArrayList<>();
        for (int i = 0; i < elements.size(); i++) {
            if (results.get(i)) {
                allowed.add(elements.get(i));
            }
        }
        return allowed;
    }

    private Authorizer authorizer(RequestContext context) {
        return authorizers.apply(context.role());
    }

    private <Q extends Message, R extends Message> CheckedRequest<Q, R> request(
            ListenerRole role, Api<Q, R> api, RequestContext context, Q message) {
        return new CheckedRequest<>(
                api,
                context.apiVersion(),
                message,
                context.connection().isInternal()
                        ? BrokerPermissions.INTERNAL
                        : authorizers.apply(role),
                Client.of(context, api.key()),
                new Cluster(image.get(), createsTopics.getAsBoolean(), registry));
    }
}
