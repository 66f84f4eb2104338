package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.authorizedOperations;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupDescribeRequest;
import dev.odradek.wire.message.ConsumerGroupDescribeResponse;
import dev.odradek.wire.message.ConsumerGroupDescribeResponse.DescribedGroup;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rules for consumer groups (KIP-848). Source: Kafka 4.3.1 KafkaApis.
final class ConsumerGroupRules {
    /// The error message that replaces the description of a group if the client may not describe
    /// one of the group's topics.
    static final String UNAUTHORIZED_TOPICS_MESSAGE =
            "The group has described topic(s) that the client is not authorized to describe.";

    private ConsumerGroupRules() {}

    static void addTo(RuleTable table) {
        table.broker(
                Apis.CONSUMER_GROUP_HEARTBEAT,
                request(READ, GROUP, ConsumerGroupHeartbeatRequest::groupId),
                Rule.of(
                        DESCRIBE,
                        TOPIC,
                        Effect.REQUEST,
                        q -> checkSubscribedTopics(q, q.message().subscribedTopicNames())));
        table.broker(
                Apis.CONSUMER_GROUP_DESCRIBE,
                each(
                        DESCRIBE,
                        GROUP,
                        ConsumerGroupDescribeRequest::groupIds,
                        id -> id,
                        ConsumerGroupDescribeResponse::groups),
                authorizedOperations(GROUP, AuthorizedOperationsFilter::filterConsumerGroups),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, ConsumerGroupRules::checkAssignedTopics));
    }

    /// Rejects the whole request if the client may not describe one of the subscribed topics.
    ///
    /// @param names null if the heartbeat contains no topic names
    static void checkSubscribedTopics(CheckedRequest<?, ?> request, @Nullable List<String> names) {
        if (names == null) {
            return;
        }
        request.preauthorize(DESCRIBE, TOPIC, Purpose.ACCESS, names, name -> name);
        for (String name : names) {
            if (!request.isAllowed(DESCRIBE, TOPIC, name)) {
                request.reject(TOPIC.authorizationError());
                return;
            }
        }
    }

    /// Hides a group entirely if its members are assigned a topic that the client may not describe.
    private static void checkAssignedTopics(
            CheckedRequest<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse> request) {
        DescribedGroups.hide(
                request,
                ConsumerGroupDescribeResponse::groups,
                ConsumerGroupRules::topics,
                group ->
                        new DescribedGroup()
                                .groupId(group.groupId())
                                .errorCode(TOPIC.authorizationError().code())
                                .errorMessage(UNAUTHORIZED_TOPICS_MESSAGE));
    }

    private static Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(ConsumerGroupDescribeResponse.TopicPartitions::topicName);
    }
}
