package dev.odradek.broker.request.log;

import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.fetch.CustomReplicaSelector;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.PipelineTags.Receipt;
import dev.odradek.broker.liveness.FollowerFetches;
import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Handles Fetch on broker listeners, returning records from this broker's replicas.
public final class FetchHandler implements RequestHandler<FetchRequest, FetchResponse> {
    private static final int FIRST_VERSION_WITH_STORAGE_ERROR = 6;
    private static final int FIRST_VERSION_BY_ID = 13;
    private static final int FIRST_VERSION_WITH_LEADERS = 16;

    /// The requests of a pipelining follower acknowledge earlier responses, so they must not wait
    /// until the later ones have been sent.
    private static final int PIPELINE_READ_AHEAD = 32;

    private final FetchService fetches;
    private final @Nullable CustomReplicaSelector selector;
    private final CurrentLeaders leaders;
    private final PartnerDeadlines deadlines;
    private final FollowerFetches followers;
    private final BiFunction<RequestContext, FetchRequest, FetchAuthorization> permissions;

    /// @param permissions returns the read permissions of a request
    public FetchHandler(
            FetchService fetches,
            @Nullable CustomReplicaSelector selector,
            CurrentLeaders leaders,
            PartnerDeadlines deadlines,
            FollowerFetches followers,
            BiFunction<RequestContext, FetchRequest, FetchAuthorization> permissions) {
        this.fetches = fetches;
        this.selector = selector;
        this.leaders = leaders;
        this.deadlines = deadlines;
        this.followers = followers;
        this.permissions = permissions;
    }

    @Override
    public Api<FetchRequest, FetchResponse> api() {
        return Apis.FETCH;
    }

    @Override
    public void handle(
            RequestContext context, FetchRequest request, Responder<FetchResponse> reply) {
        new PendingFetch(context, request, reply).start();
    }

    /// A fetch whose response may be delayed. The fetch is canceled if the connection closes.
    private final class PendingFetch {
        private final RequestContext context;
        private final FetchRequest request;
        private final Responder<FetchResponse> reply;
        private @Nullable Runnable cancel;
        // Null unless the fetch has the ID of a registered broker.
        private @Nullable FollowerConnection follower;
        // Null unless its client is also authorized to replicate.
        private FollowerFetches.@Nullable FetchingBroker sender;
        private int followerId;

        PendingFetch(RequestContext context, FetchRequest request, Responder<FetchResponse> reply) {
            this.context = context;
            this.request = request;
            this.reply = reply;
        }

        void start() {
            // No further fetch is due after a latency probe, which replicates nothing.
            boolean isProbe = request.sessionId() == 0 && request.topics().isEmpty();
            followerId = isProbe ? -1 : FetchService.replicaId(request, context.apiVersion());
            FollowerFetches.FetchingBroker broker =
                    followerId < 0 ? null : followers.of(followerId);
            if (broker != null) {
                follower = FollowerConnection.of(context.connection(), deadlines);
                follower.onFetch(
                        followerId, context.receivedNanos(), permissions.apply(context, request));
                if (follower.isAuthorized()) {
                    sender = broker;
                    broker.onFetch();
                }
            }
            cancel =
                    fetches.fetch(
                            request,
                            context.apiVersion(),
                            permissions.apply(context, request),
                            context.fetchAdmission(),
                            selector == null ? null : selector.begin(context, request.rackId()),
                            context.loop(),
                            this::onResponse);
            if (cancel != null) {
                context.connection().whenClosed(cancel);
            }
        }

        private void onResponse(FetchResponse response) {
            if (cancel != null) {
                context.connection().removeCloseListener(cancel);
            }
            if (context.apiVersion() >= FIRST_VERSION_WITH_LEADERS) {
                addLeaders(context, response);
            }
            if (context.apiVersion() < FIRST_VERSION_WITH_STORAGE_ERROR) {
                replaceStorageErrors(response);
            }
            if (follower != null) {
                follower.onResponse(followerId, response);
            }
            if (sender != null) {
                sender.onResponse();
            }
            if (followerId < 0
                    && fetches.isStarvedByDoubt(request, context.apiVersion(), response)
                    && context.connection().disconnect(LeaderDoubt.REASON)) {
                fetches.closeSession(response);
            }
            if (followerId >= 0 && !context.connection().isFollower() && isAuthorized(response)) {
                context.connection().markAsFollower();
            }
            if (context.connection().readAheadRequests() == 0 && Receipt.find(response) != null) {
                context.connection().readAheadRequests(PIPELINE_READ_AHEAD);
            }
            reply.send(response);
        }
    }

    /// Old clients do not retry an error that they do not know.
    private static void replaceStorageErrors(FetchResponse response) {
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData partition : topic.partitions()) {
                if (partition.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()) {
                    partition.errorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
                }
            }
        }
    }

    /// Whether the response shows that the authorizer has neither denied nor failed the fetch.
    private static boolean isAuthorized(FetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(PartitionData::errorCode)
                .anyMatch(error ->
                        error != ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()
                                && error != ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }

    /// Adds the current leaders of the partitions that this broker does not lead (KIP-951).
    private void addLeaders(RequestContext context, FetchResponse response) {
        Set<Integer> named = new HashSet<>();
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData partition : topic.partitions()) {
                if (partition.errorCode() != ErrorCode.NOT_LEADER_OR_FOLLOWER.code()
                        && partition.errorCode() != ErrorCode.FENCED_LEADER_EPOCH.code()) {
                    continue;
                }
                var leader =
                        leaders.of(
                                topic.topicId(),
                                topic.topic(),
                                partition.partitionIndex(),
                                context.apiVersion() >= FIRST_VERSION_BY_ID);
                partition.currentLeader().leaderId(leader.id()).leaderEpoch(leader.epoch());
                var endpoint = leaders.endpoint(leader.id(), context.listener());
                if (endpoint.isPresent() && named.add(leader.id())) {
                    response.nodeEndpoints()
                            .add(
                                    new FetchResponse.NodeEndpoint()
                                            .nodeId(leader.id())
                                            .host(endpoint.get().host())
                                            .port(endpoint.get().port())
                                            .rack(leaders.rack(leader.id())));
                }
            }
        }
    }
}
