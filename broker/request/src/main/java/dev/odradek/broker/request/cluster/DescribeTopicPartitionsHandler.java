package dev.odradek.broker.request.cluster;

import dev.odradek.broker.coordinator.cluster.TopicAutoCreation;
import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.request.AuthorizedOperations;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTopicPartitionsRequest;
import dev.odradek.wire.message.DescribeTopicPartitionsRequest.TopicRequest;
import dev.odradek.wire.message.DescribeTopicPartitionsResponse;
import dev.odradek.wire.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import dev.odradek.wire.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import java.util.ArrayList;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Handles DescribeTopicPartitions: returns topics in name order, one page at a time, with their
/// eligible leader replicas (KIP-966).
public final class DescribeTopicPartitionsHandler
        implements RequestHandler<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse> {
    private final MetadataCache cluster;
    private final TopicAutoCreation names;
    private final int maxPartitions;

    /// @param maxPartitions the maximum number of partitions per response
    ///   (`max.request.partition.size.limit`)
    public DescribeTopicPartitionsHandler(
            MetadataCache cluster, TopicAutoCreation names, int maxPartitions) {
        this.cluster = cluster;
        this.names = names;
        this.maxPartitions = maxPartitions;
    }

    @Override
    public Api<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse> api() {
        return Apis.DESCRIBE_TOPIC_PARTITIONS;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeTopicPartitionsRequest request,
            Responder<DescribeTopicPartitionsResponse> reply) {
        ClusterImage image = context.imageOr(cluster.image());
        reply.build(entries(image, request), () -> respond(image, context, request, reply));
    }

    private static long entries(ClusterImage image, DescribeTopicPartitionsRequest request) {
        if (request.topics().isEmpty()) {
            int limit = request.responsePartitionLimit();
            return limit <= LargeResponses.ENTRIES_ON_LOOP_MAX
                    ? limit
                    : Math.min(limit, PartitionCounts.ofAll(image));
        }
        return request.topics().stream()
                .limit(LargeResponses.ENTRIES_ON_LOOP_MAX + 1)
                .mapToLong(topic -> PartitionCounts.of(image.topics().topic(topic.name())))
                .sum();
    }

    private void respond(
            ClusterImage image,
            RequestContext context,
            DescribeTopicPartitionsRequest request,
            Responder<DescribeTopicPartitionsResponse> reply) {
        String firstTopic = request.cursor() == null ? "" : request.cursor().topicName();
        int firstPartition = request.cursor() == null ? 0 : request.cursor().partitionIndex();
        var response = new DescribeTopicPartitionsResponse();
        SortedSet<String> requestedTopics = requestedTopics(image, request);
        boolean isCursorInvalid =
                request.cursor() != null
                        && !request.topics().isEmpty()
                        && !requestedTopics.contains(firstTopic);
        if (firstPartition < 0 || isCursorInvalid) {
            reply.send(api().errorReply(request, context.apiVersion(), ErrorCode.INVALID_REQUEST));
            return;
        }
        int left = Math.clamp(request.responsePartitionLimit(), 1, maxPartitions);
        for (String name : requestedTopics.tailSet(firstTopic)) {
            if (left == 0) {
                next(response, name, 0);
                break;
            }
            TopicImage topic = image.topics().topic(name);
            if (topic == null) {
                response.topics()
                        .add(
                                new DescribeTopicPartitionsResponseTopic()
                                        .name(name)
                                        .isInternal(InternalTopics.isInternal(name))
                                        .errorCode(names.errorFor(name).code()));
                continue;
            }
            var topicResponse =
                    new DescribeTopicPartitionsResponseTopic()
                            .name(name)
                            .topicId(topic.id())
                            .isInternal(InternalTopics.isInternal(name))
                            .topicAuthorizedOperations(AuthorizedOperations.TOPIC);
            response.topics().add(topicResponse);
            int from = name.equals(firstTopic) ? firstPartition : 0;
            for (Map.Entry<Integer, PartitionRegistration> partition :
                    topic.partitions().tailMap(from).entrySet()) {
                if (left == 0) {
                    next(response, name, partition.getKey());
                    reply.send(response);
                    return;
                }
                topicResponse
                        .partitions()
                        .add(
                                describe(
                                        image,
                                        context.listener(),
                                        partition.getKey(),
                                        partition.getValue()));
                left--;
            }
        }
        reply.send(response);
    }

    private static SortedSet<String> requestedTopics(
            ClusterImage image, DescribeTopicPartitionsRequest request) {
        if (request.topics().isEmpty()) {
            return image.topics().byName().navigableKeySet();
        }
        var names = new TreeSet<String>();
        for (TopicRequest topic : request.topics()) {
            names.add(topic.name());
        }
        return names;
    }

    private static void next(
            DescribeTopicPartitionsResponse response, String topic, int partition) {
        response.nextCursor(
                new DescribeTopicPartitionsResponse.Cursor()
                        .topicName(topic)
                        .partitionIndex(partition));
    }

    /// Unlike in Metadata, a partition without a leader that the client can reach has no error.
    private static int leaderId(
            ClusterImage image, String listener, PartitionRegistration partition) {
        return PartitionHealth.isReachable(image.broker(partition.leader()), listener)
                ? partition.leader()
                : PartitionRegistration.NO_LEADER;
    }

    private static DescribeTopicPartitionsResponsePartition describe(
            ClusterImage image, String listener, int index, PartitionRegistration partition) {
        return new DescribeTopicPartitionsResponsePartition()
                .partitionIndex(index)
                .leaderId(leaderId(image, listener, partition))
                .leaderEpoch(partition.leaderEpoch())
                .replicaNodes(partition.replicas())
                .isrNodes(partition.isr())
                .eligibleLeaderReplicas(new ArrayList<>(partition.elr()))
                .lastKnownElr(new ArrayList<>(partition.lastKnownElr()))
                .offlineReplicas(PartitionHealth.offlineReplicas(image, partition, listener));
    }
}
