package dev.odradek.broker.request.cluster;

import dev.odradek.broker.coordinator.cluster.TopicAutoCreation;
import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.request.AuthorizedOperations;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.MetadataMessages;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseBroker;
import dev.odradek.wire.message.MetadataResponse.MetadataResponsePartition;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Handles Metadata: returns brokers, topics and partition leaders, with the endpoints of the
/// request's listener. A missing topic that is requested by name is auto-created if both the broker
/// and the client allow it.
public final class MetadataHandler implements RequestHandler<MetadataRequest, MetadataResponse> {
    private static final int EMPTY_IS_ALL_UNTIL = 0;
    private static final int FIRST_VERSION_WITH_UNLISTED_REPLICAS = 1;
    private static final int FIRST_VERSION_WITHOUT_LISTENER = 6;
    private static final int FIRST_VERSION_BY_ID = 12;

    private final MetadataCache cluster;
    private final String clusterId;
    private final TopicAutoCreation autoCreation;
    private final BooleanSupplier isWithheld;

    /// @param isWithheld see [LeaderDoubt#withholdsMetadata]
    public MetadataHandler(
            MetadataCache cluster,
            String clusterId,
            TopicAutoCreation autoCreation,
            BooleanSupplier isWithheld) {
        this.isWithheld = isWithheld;
        this.cluster = cluster;
        this.clusterId = clusterId;
        this.autoCreation = autoCreation;
    }

    @Override
    public Api<MetadataRequest, MetadataResponse> api() {
        return Apis.METADATA;
    }

    @Override
    public void handle(
            RequestContext context, MetadataRequest request, Responder<MetadataResponse> reply) {
        if (isWithheld.getAsBoolean() && context.connection().disconnect(LeaderDoubt.REASON)) {
            reply.sendNothing();
            return;
        }
        if (usesUnsupportedTopicIds(request, context.apiVersion())) {
            reply.send(invalidRequestResponse(request));
            return;
        }
        ClusterImage image = context.imageOr(cluster.image());
        reply.build(
                entries(image, request, context.apiVersion()),
                () -> reply.send(respond(image, context, request)));
    }

    private static long entries(ClusterImage image, MetadataRequest request, short version) {
        List<MetadataRequestTopic> topics = named(request, version);
        if (topics == null) {
            return PartitionCounts.ofAll(image);
        }
        if (topics.size() > LargeResponses.ENTRIES_ON_LOOP_MAX) {
            return topics.size();
        }
        long entries = 0;
        for (MetadataRequestTopic requested : topics) {
            entries += PartitionCounts.of(find(image, requested));
        }
        return entries;
    }

    private MetadataResponse respond(
            ClusterImage image, RequestContext context, MetadataRequest request) {
        var response = new MetadataResponse().clusterId(clusterId);
        addBrokers(image, context.listener(), response);
        if (context.apiVersion() >= 8 && request.includeClusterAuthorizedOperations()) {
            response.clusterAuthorizedOperations(AuthorizedOperations.CLUSTER);
        }
        Set<String> missing = new LinkedHashSet<>();
        for (MetadataRequestTopic requested : requested(image, request, context.apiVersion())) {
            MetadataResponseTopic topic = describe(image, context, requested);
            if (context.apiVersion() >= 8
                    && request.includeTopicAuthorizedOperations()
                    && topic.name() != null) {
                topic.topicAuthorizedOperations(AuthorizedOperations.TOPIC);
            }
            response.topics().add(topic);
            if (topic.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()
                    && requested.name() != null) {
                missing.add(requested.name());
            }
        }
        boolean clientAllows = context.apiVersion() < 4 || request.allowAutoTopicCreation();
        if (!missing.isEmpty() && clientAllows) {
            autoCreation.create(context, missing);
        }
        return response;
    }

    private static void addBrokers(ClusterImage image, String listener, MetadataResponse response) {
        int controllerId = -1;
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.fenced()) {
                continue;
            }
            var endpoint = broker.endpoint(listener);
            if (endpoint.isEmpty()) {
                continue;
            }
            response.brokers()
                    .add(
                            new MetadataResponseBroker()
                                    .nodeId(broker.id())
                                    .host(endpoint.get().host())
                                    .port(endpoint.get().port())
                                    .rack(broker.rack()));
            if (controllerId < 0) {
                // Any broker can be reported as the controller, because brokers forward controller
                // requests.
                controllerId = broker.id();
            }
        }
        response.controllerId(controllerId);
    }

    /// Returns whether the request uses topic IDs before version 12. Versions 10 and 11 have the
    /// field but do not support it (KIP-516).
    private static boolean usesUnsupportedTopicIds(MetadataRequest request, short version) {
        List<MetadataRequestTopic> topics = request.topics();
        if (topics == null || version >= FIRST_VERSION_BY_ID) {
            return false;
        }
        for (MetadataRequestTopic topic : topics) {
            if (topic.name() == null || !topic.topicId().equals(Uuid.ZERO)) {
                return true;
            }
        }
        return false;
    }

    private static MetadataResponse invalidRequestResponse(MetadataRequest request) {
        var response = new MetadataResponse();
        List<MetadataRequestTopic> topics = request.topics();
        if (topics != null) {
            for (MetadataRequestTopic topic : topics) {
                String name = topic.name();
                response.topics()
                        .add(
                                new MetadataResponseTopic()
                                        .name(name == null ? "" : name)
                                        .topicId(topic.topicId())
                                        .errorCode(ErrorCode.INVALID_REQUEST.code()));
            }
        }
        return response;
    }

    /// Returns the requested topics, or null if the request is for all topics.
    private static @Nullable List<MetadataRequestTopic> named(
            MetadataRequest request, short version) {
        List<MetadataRequestTopic> topics = request.topics();
        return topics != null && topics.isEmpty() && version <= EMPTY_IS_ALL_UNTIL ? null : topics;
    }

    /// Returns the topics to describe, without duplicates.
    private static Collection<MetadataRequestTopic> requested(
            ClusterImage image, MetadataRequest request, short version) {
        List<MetadataRequestTopic> topics = named(request, version);
        if (topics != null) {
            return MetadataMessages.distinct(topics);
        }
        List<MetadataRequestTopic> allTopics = new ArrayList<>(image.topics().size());
        for (TopicImage topic : image.topics().byName().values()) {
            allTopics.add(new MetadataRequestTopic().name(topic.name()));
        }
        return allTopics;
    }

    private static @Nullable TopicImage find(ClusterImage image, MetadataRequestTopic requested) {
        String name = requested.name();
        return name == null || !requested.topicId().equals(Uuid.ZERO)
                ? image.topics().topic(requested.topicId())
                : image.topics().topic(name);
    }

    private MetadataResponseTopic describe(
            ClusterImage image, RequestContext context, MetadataRequestTopic requested) {
        TopicImage topic = find(image, requested);
        if (topic != null) {
            return describe(image, context, topic);
        }
        String name = requested.name();
        if (name == null || !requested.topicId().equals(Uuid.ZERO)) {
            return new MetadataResponseTopic()
                    .name(null)
                    .topicId(requested.topicId())
                    .errorCode(ErrorCode.UNKNOWN_TOPIC_ID.code());
        }
        return new MetadataResponseTopic()
                .name(name)
                .isInternal(InternalTopics.isInternal(name))
                .errorCode(autoCreation.errorFor(name).code());
    }

    private static MetadataResponseTopic describe(
            ClusterImage image, RequestContext context, TopicImage topic) {
        var topicResponse =
                new MetadataResponseTopic()
                        .name(topic.name())
                        .topicId(topic.id())
                        .isInternal(InternalTopics.isInternal(topic.name()));
        topic.partitions()
                .forEach((index, partition) ->
                        topicResponse.partitions().add(describe(image, context, index, partition)));
        return topicResponse;
    }

    private static MetadataResponsePartition describe(
            ClusterImage image,
            RequestContext context,
            int index,
            PartitionRegistration partition) {
        ErrorCode error = error(image, context, partition);
        var response =
                new MetadataResponsePartition()
                        .partitionIndex(index)
                        .leaderId(
                                error == ErrorCode.NONE
                                        ? partition.leader()
                                        : PartitionRegistration.NO_LEADER)
                        .leaderEpoch(partition.leaderEpoch())
                        .replicaNodes(partition.replicas())
                        .isrNodes(partition.isr())
                        .offlineReplicas(
                                PartitionHealth.offlineReplicas(
                                        image, partition, context.listener()))
                        .errorCode(error.code());
        if (context.apiVersion() < FIRST_VERSION_WITH_UNLISTED_REPLICAS) {
            omitUnlistedReplicas(image, context.listener(), response);
        }
        return response;
    }

    /// Clients of version 0 look up every replica in the list of brokers. Source: Kafka 3.9.1
    /// KRaftMetadataCache.
    private static void omitUnlistedReplicas(
            ClusterImage image, String listener, MetadataResponsePartition partition) {
        Predicate<Integer> isListed = id -> PartitionHealth.isReachable(image.broker(id), listener);
        if (partition.replicaNodes().stream().allMatch(isListed)) {
            return;
        }
        partition.replicaNodes(partition.replicaNodes().stream().filter(isListed).toList());
        partition.isrNodes(partition.isrNodes().stream().filter(isListed).toList());
        if (partition.errorCode() == ErrorCode.NONE.code()) {
            partition.errorCode(ErrorCode.REPLICA_NOT_AVAILABLE.code());
        }
    }

    private static ErrorCode error(
            ClusterImage image, RequestContext context, PartitionRegistration partition) {
        @Nullable BrokerRegistration leader = image.broker(partition.leader());
        if (!partition.hasLeader() || leader == null || leader.fenced()) {
            return ErrorCode.LEADER_NOT_AVAILABLE;
        }
        if (leader.endpoint(context.listener()).isPresent()) {
            return ErrorCode.NONE;
        }
        return context.apiVersion() >= FIRST_VERSION_WITHOUT_LISTENER
                ? ErrorCode.LISTENER_NOT_FOUND
                : ErrorCode.LEADER_NOT_AVAILABLE;
    }
}
