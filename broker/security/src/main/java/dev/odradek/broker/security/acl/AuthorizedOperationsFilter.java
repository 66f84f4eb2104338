package dev.odradek.broker.security.acl;

import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.CLUSTER_NAME;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.ConsumerGroupDescribeRequest;
import dev.odradek.wire.message.ConsumerGroupDescribeResponse;
import dev.odradek.wire.message.DescribeClusterRequest;
import dev.odradek.wire.message.DescribeClusterResponse;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.DescribeTopicPartitionsResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupDescribeRequest;
import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import java.util.List;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.ToIntFunction;

/// Filters the `authorized_operations` fields of responses. Handlers list every operation that
/// applies to the resource; those that the client may not perform are removed here.
final class AuthorizedOperationsFilter {
    /// The value of these fields if the client did not request authorized operations.
    private static final int OMITTED = Integer.MIN_VALUE;

    private AuthorizedOperationsFilter() {}

    static void filterMetadata(CheckedRequest<MetadataRequest, MetadataResponse> request) {
        MetadataRequest message = request.message();
        if (message.includeClusterAuthorizedOperations()) {
            request.onResponse(response ->
                    response.clusterAuthorizedOperations(
                            filterCluster(request, response.clusterAuthorizedOperations())));
        }
        if (message.includeTopicAuthorizedOperations()) {
            request.onResponse(response ->
                    response.topics()
                            .forEach(topic -> {
                                String name = topic.name();
                                if (name != null) {
                                    topic.topicAuthorizedOperations(
                                            filter(
                                                    request,
                                                    TOPIC,
                                                    name,
                                                    topic.topicAuthorizedOperations()));
                                }
                            }));
        }
    }

    static void filterCluster(
            CheckedRequest<DescribeClusterRequest, DescribeClusterResponse> request) {
        if (request.message().includeClusterAuthorizedOperations()) {
            request.onResponse(response ->
                    response.clusterAuthorizedOperations(
                            filterCluster(request, response.clusterAuthorizedOperations())));
        }
    }

    private static int filterCluster(CheckedRequest<?, ?> request, int operations) {
        if (operations == OMITTED) {
            return OMITTED;
        }
        return request.isAllowed(DESCRIBE, CLUSTER, CLUSTER_NAME)
                ? request.allowedOperations(operations, CLUSTER, CLUSTER_NAME)
                : 0;
    }

    static void filterTopics(
            CheckedRequest<?, ?> request, DescribeTopicPartitionsResponse response) {
        response.topics()
                .forEach(topic -> {
                    String name = topic.name();
                    if (name != null) {
                        topic.topicAuthorizedOperations(
                                filter(request, TOPIC, name, topic.topicAuthorizedOperations()));
                    }
                });
    }

    private static int filter(
            CheckedRequest<?, ?> request, ResourceType type, String name, int operations) {
        return operations == OMITTED ? OMITTED : request.allowedOperations(operations, type, name);
    }

    static void filterGroups(
            CheckedRequest<DescribeGroupsRequest, DescribeGroupsResponse> request) {
        filterGroups(
                request,
                request.message().includeAuthorizedOperations(),
                DescribeGroupsResponse::groups,
                DescribeGroupsResponse.DescribedGroup::groupId,
                DescribeGroupsResponse.DescribedGroup::authorizedOperations,
                DescribeGroupsResponse.DescribedGroup::authorizedOperations);
    }

    static void filterShareGroups(
            CheckedRequest<ShareGroupDescribeRequest, ShareGroupDescribeResponse> request) {
        filterGroups(
                request,
                request.message().includeAuthorizedOperations(),
                ShareGroupDescribeResponse::groups,
                ShareGroupDescribeResponse.DescribedGroup::groupId,
                ShareGroupDescribeResponse.DescribedGroup::authorizedOperations,
                ShareGroupDescribeResponse.DescribedGroup::authorizedOperations);
    }

    static void filterConsumerGroups(
            CheckedRequest<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse> request) {
        filterGroups(
                request,
                request.message().includeAuthorizedOperations(),
                ConsumerGroupDescribeResponse::groups,
                ConsumerGroupDescribeResponse.DescribedGroup::groupId,
                ConsumerGroupDescribeResponse.DescribedGroup::authorizedOperations,
                ConsumerGroupDescribeResponse.DescribedGroup::authorizedOperations);
    }

    static void filterStreamsGroups(
            CheckedRequest<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse> request) {
        filterGroups(
                request,
                request.message().includeAuthorizedOperations(),
                StreamsGroupDescribeResponse::groups,
                StreamsGroupDescribeResponse.DescribedGroup::groupId,
                StreamsGroupDescribeResponse.DescribedGroup::authorizedOperations,
                StreamsGroupDescribeResponse.DescribedGroup::authorizedOperations);
    }

    private static <R extends Message, G> void filterGroups(
            CheckedRequest<?, R> request,
            boolean isRequested,
            Function<R, List<G>> groups,
            Function<G, String> groupId,
            ToIntFunction<G> operations,
            ObjIntConsumer<G> allowed) {
        if (isRequested) {
            request.onResponse(response ->
                    groups.apply(response)
                            .forEach(group ->
                                    allowed.accept(
                                            group,
                                            filter(
                                                    request,
                                                    GROUP,
                                                    groupId.apply(group),
                                                    operations.applyAsInt(group)))));
        }
    }
}
