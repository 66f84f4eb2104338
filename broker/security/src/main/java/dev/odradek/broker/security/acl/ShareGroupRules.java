package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.authorizedOperations;
import static dev.odradek.broker.security.acl.Rule.cluster;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.metadata.AclOperation.CLUSTER_ACTION;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupDescribeResponse;
import dev.odradek.wire.message.ShareGroupDescribeResponse.DescribedGroup;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Rules for share groups (KIP-932). Source: Kafka 4.3.1 KafkaApis.
final class ShareGroupRules {
    private ShareGroupRules() {}

    static void addTo(RuleTable table) {
        table.broker(
                Apis.SHARE_GROUP_HEARTBEAT,
                request(READ, GROUP, ShareGroupHeartbeatRequest::groupId),
                Rule.of(
                        DESCRIBE,
                        TOPIC,
                        Effect.REQUEST,
                        q ->
                                ConsumerGroupRules.checkSubscribedTopics(
                                        q, q.message().subscribedTopicNames())));
        table.broker(
                Apis.SHARE_GROUP_DESCRIBE,
                each(
                        DESCRIBE,
                        GROUP,
                        ShareGroupDescribeRequest::groupIds,
                        id -> id,
                        ShareGroupDescribeResponse::groups),
                authorizedOperations(GROUP, AuthorizedOperationsFilter::filterShareGroups),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, ShareGroupRules::checkAssignedTopics));
        table.broker(
                Apis.DESCRIBE_SHARE_GROUP_OFFSETS,
                each(
                        DESCRIBE,
                        GROUP,
                        DescribeShareGroupOffsetsRequest::groups,
                        group -> group.groupId(),
                        DescribeShareGroupOffsetsResponse::groups),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, ShareGroupRules::checkTopicsOfGroups));
        table.broker(
                Apis.ALTER_SHARE_GROUP_OFFSETS,
                request(READ, GROUP, AlterShareGroupOffsetsRequest::groupId),
                each(
                        READ,
                        TOPIC,
                        AlterShareGroupOffsetsRequest::topics,
                        topic -> topic.topicName(),
                        AlterShareGroupOffsetsResponse::responses));
        table.broker(
                Apis.DELETE_SHARE_GROUP_OFFSETS,
                request(DELETE, GROUP, DeleteShareGroupOffsetsRequest::groupId),
                each(
                        READ,
                        TOPIC,
                        DeleteShareGroupOffsetsRequest::topics,
                        topic -> topic.topicName(),
                        DeleteShareGroupOffsetsResponse::responses));

        // Only brokers call the share coordinator.
        table.broker(Apis.INITIALIZE_SHARE_GROUP_STATE, cluster(CLUSTER_ACTION));
        table.broker(Apis.READ_SHARE_GROUP_STATE, cluster(CLUSTER_ACTION));
        table.broker(Apis.WRITE_SHARE_GROUP_STATE, cluster(CLUSTER_ACTION));
        table.broker(Apis.DELETE_SHARE_GROUP_STATE, cluster(CLUSTER_ACTION));
        table.broker(Apis.READ_SHARE_GROUP_STATE_SUMMARY, cluster(CLUSTER_ACTION));
    }

    /// Hides a group entirely if its members are assigned a topic that the client may not describe.
    private static void checkAssignedTopics(
            CheckedRequest<ShareGroupDescribeRequest, ShareGroupDescribeResponse> request) {
        DescribedGroups.hide(
                request,
                ShareGroupDescribeResponse::groups,
                ShareGroupRules::topics,
                group ->
                        new DescribedGroup()
                                .groupId(group.groupId())
                                .errorCode(TOPIC.authorizationError().code())
                                .errorMessage(ConsumerGroupRules.UNAUTHORIZED_TOPICS_MESSAGE));
    }

    private static Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(ShareGroupDescribeResponse.TopicPartitions::topicName);
    }

    /// Returns an error for each denied topic that the request names. If the request is for all
    /// topics of a group, denied topics are omitted instead.
    private static void checkTopicsOfGroups(
            CheckedRequest<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>
                    request) {
        var changes = new HashMap<String, Consumer<DescribeShareGroupOffsetsResponseGroup>>();
        for (DescribeShareGroupOffsetsRequestGroup group : request.message().groups()) {
            List<DescribeShareGroupOffsetsRequestTopic> topics = group.topics();
            if (topics == null) {
                changes.merge(
                        group.groupId(),
                        groupResponse ->
                                groupResponse
                                        .topics()
                                        .removeIf(t ->
                                                !request.isAllowed(DESCRIBE, TOPIC, t.topicName())),
                        Consumer::andThen);
                continue;
            }
            List<DescribeShareGroupOffsetsResponseTopic> denied = new ArrayList<>();
            topics.removeIf(topic -> {
                if (request.isAllowed(DESCRIBE, TOPIC, topic.topicName())) {
                    return false;
                }
                denied.add(errorEntry(topic));
                return true;
            });
            if (!denied.isEmpty()) {
                changes.merge(
                        group.groupId(),
                        groupResponse -> groupResponse.topics().addAll(denied),
                        Consumer::andThen);
            }
        }
        if (!changes.isEmpty()) {
            request.onResponse(response -> {
                for (DescribeShareGroupOffsetsResponseGroup groupResponse : response.groups()) {
                    if (groupResponse.errorCode() == ErrorCode.NONE.code()) {
                        changes.getOrDefault(groupResponse.groupId(), _ -> {})
                                .accept(groupResponse);
                    }
                }
            });
        }
    }

    private static DescribeShareGroupOffsetsResponseTopic errorEntry(
            DescribeShareGroupOffsetsRequestTopic topic) {
        var denied = new DescribeShareGroupOffsetsResponseTopic().topicName(topic.topicName());
        for (int partition : topic.partitions()) {
            denied.partitions()
                    .add(
                            new DescribeShareGroupOffsetsResponsePartition()
                                    .partitionIndex(partition)
                                    .startOffset(-1)
                                    .errorCode(TOPIC.authorizationError().code())
                                    .errorMessage(TOPIC.authorizationError().message()));
        }
        return denied;
    }
}
