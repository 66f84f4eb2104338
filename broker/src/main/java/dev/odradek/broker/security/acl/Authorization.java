package dev.odradek.broker.security.acl;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.fetch.FetchRights;
import dev.odradek.broker.security.acl.CheckedRequest.Cluster;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Has what clients ask of a node checked by its authorizer.
public final class Authorization {
    /// Share fetches and acknowledgements use topic ids in all versions.
    private static final int FETCH_IDS_SINCE = 13;

    private final Function<ListenerRole, Authorizer> authorizers;

    /// By the role of the listener at which a client asks; empty where no authorizer may block.
    private final Map<ListenerRole, Aside> asides = new EnumMap<>(ListenerRole.class);

    private final Supplier<ClusterImage> image;
    private final BooleanSupplier createsTopics;

    /// @param createsTopics whether topics are created on first use (`auto.create.topics.enable`)
    public Authorization(
            StandardAuthorizer authorizer,
            Supplier<ClusterImage> image,
            BooleanSupplier createsTopics) {
        this(_ -> authorizer, Map.of(), image, createsTopics);
    }

    /// @param authorizers which of them is asked at listeners of a role; all of them may block
    /// @param workers ask them, by the role of the listener at which a client asks, so that clients
    ///   of the broker never hold up the controller; each question takes one
    public Authorization(
            Function<ListenerRole, Authorizer> authorizers,
            Map<ListenerRole, WorkerPool> workers,
            Supplier<ClusterImage> image,
            BooleanSupplier createsTopics) {
        this.authorizers = authorizers;
        workers.forEach((role, pool) -> asides.put(role, new Aside(pool)));
        this.image = image;
        this.createsTopics = createsTopics;
    }

    /// The same handlers, each behind the rules of its API.
    ///
    /// @throws IllegalStateException when there are none for an API
    public List<RequestHandler<?, ?>> before(List<RequestHandler<?, ?>> handlers) {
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

    /// Who asks an authorizer that may block, for clients at listeners of a role; null where none
    /// does.
    @Nullable Aside aside(ListenerRole role) {
        return asides.get(role);
    }

    /// Whether requests of an API are checked before they are handled, not only while they are.
    boolean isAsked(ListenerRole role, Api<?, ?> api) {
        return Rules.of(role, api).stream().anyMatch(Rule::isChecked);
    }

    /// Runs what checks a request and needs no event loop: here, or where it may block.
    ///
    /// @param role of the listener at which the client asks
    public void run(ListenerRole role, Runnable check) {
        Aside aside = asides.get(role);
        if (aside == null) {
            check.run();
        } else {
            aside.run(check);
        }
    }

    /// Checks a request; not on an event loop where the authorizer may block.
    ///
    /// @param role of the node that decides on it
    /// @param message loses what the client may not ask for
    public <Q extends Message, R extends Message> CheckedRequest<Q, R> check(
            ListenerRole role, Api<Q, R> api, RequestContext context, Q message) {
        CheckedRequest<Q, R> request = request(role, api, context, message);
        request.check(Rules.of(role, api));
        return request;
    }

    /// Whether somebody may see the cluster who asks for it by another protocol than Kafka's; not
    /// on an event loop where the authorizer may block.
    ///
    /// @param context of a DescribeCluster that would ask the same
    /// @throws Authorizer.NoAnswerException when it cannot tell
    public boolean letsDescribeCluster(RequestContext context) {
        return authorizers
                .apply(context.role())
                .allows(
                        Client.of(context, ApiKey.DESCRIBE_CLUSTER),
                        new Action(
                                AclOperation.DESCRIBE,
                                ResourceType.CLUSTER,
                                ResourceType.CLUSTER_NAME,
                                Action.Purpose.ACCESS));
    }

    /// What somebody may do who comes by another protocol than Kafka's, for each of the resources;
    /// not on an event loop where the authorizer may block.
    ///
    /// @throws Authorizer.NoAnswerException when it cannot tell
    public List<Boolean> allows(
            RequestContext context,
            AclOperation operation,
            ResourceType resource,
            List<String> names) {
        List<Action> actions = new ArrayList<>(names.size());
        for (String name : names) {
            actions.add(new Action(operation, resource, name, Action.Purpose.FILTER));
        }
        return authorizers.apply(context.role()).allows(asking(context), actions);
    }

    /// As [Authorizer#allowsSome], for the same people.
    public boolean allowsSome(
            RequestContext context, AclOperation operation, ResourceType resource) {
        return authorizers.apply(context.role()).allowsSome(asking(context), operation, resource);
    }

    /// As [Authorizer#changes], for the same people.
    public long changes(RequestContext context) {
        return authorizers.apply(context.role()).changes();
    }

    /// A request must be named, and this one changes nothing.
    private static Client asking(RequestContext context) {
        return Client.of(context, ApiKey.METADATA);
    }

    /// Those of `topics` that whoever sent a ConsumerGroupHeartbeat may know of; not on an event
    /// loop where the authorizer may block.
    ///
    /// @throws Authorizer.NoAnswerException when it cannot tell
    public Set<String> describable(RequestContext context, Set<String> topics) {
        return allowed(context, ApiKey.CONSUMER_GROUP_HEARTBEAT, AclOperation.DESCRIBE, topics);
    }

    /// Those of `topics` that whoever sent a StreamsGroupHeartbeat may create; not on an event loop
    /// where the authorizer may block.
    ///
    /// @throws Authorizer.NoAnswerException when it cannot tell
    public Set<String> creatable(RequestContext context, Set<String> topics) {
        boolean anywhere =
                authorizers
                        .apply(context.role())
                        .allows(
                                Client.of(context, ApiKey.STREAMS_GROUP_HEARTBEAT),
                                new Action(
                                        AclOperation.CREATE,
                                        ResourceType.CLUSTER,
                                        ResourceType.CLUSTER_NAME,
                                        Action.Purpose.FILTER));
        return anywhere
                ? topics
                : allowed(context, ApiKey.STREAMS_GROUP_HEARTBEAT, AclOperation.CREATE, topics);
    }

    private Set<String> allowed(
            RequestContext context, ApiKey api, AclOperation operation, Set<String> topics) {
        List<Action> actions = new ArrayList<>(topics.size());
        for (String topic : topics) {
            actions.add(new Action(operation, ResourceType.TOPIC, topic, Action.Purpose.FILTER));
        }
        List<Boolean> answers =
                authorizers.apply(context.role()).allows(Client.of(context, api), actions);
        var allowed = new HashSet<String>();
        for (int i = 0; i < actions.size(); i++) {
            if (answers.get(i)) {
                allowed.add(actions.get(i).name());
            }
        }
        return allowed;
    }

    /// What a fetch may read.
    public FetchRights fetchRights(RequestContext context, FetchRequest message) {
        return fetchRights(Apis.FETCH, context, message);
    }

    /// What a fetch of that kind may read.
    public <Q extends Message, R extends Message> FetchRights fetchRights(
            Api<Q, R> api, RequestContext context, Q message) {
        return new FetchAccess(
                request(ListenerRole.BROKER, api, context, message),
                api.key() == ApiKey.FETCH ? FETCH_IDS_SINCE : 0,
                authorizers.apply(ListenerRole.BROKER).changes(),
                asides.get(ListenerRole.BROKER));
    }

    private <Q extends Message, R extends Message> CheckedRequest<Q, R> request(
            ListenerRole role, Api<Q, R> api, RequestContext context, Q message) {
        return new CheckedRequest<>(
                api,
                context.apiVersion(),
                message,
                authorizers.apply(role),
                Client.of(context, api.key()),
                new Cluster(image.get(), createsTopics.getAsBoolean()));
    }
}
