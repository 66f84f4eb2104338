package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.authorizedOperations;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.elsewhere;
import static dev.odradek.broker.security.acl.Rule.orOnCluster;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.broker.security.acl.Rule.when;
import static dev.odradek.metadata.AclOperation.CREATE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.wire.StreamsGroupMessages;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.StreamsGroupDescribeRequest;
import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.DescribedGroup;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.Subtopology;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TopicInfo;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import java.util.List;
import java.util.stream.Stream;

/// Rules for streams groups (KIP-1071). Source: Kafka 4.3.1 KafkaApis.
final class StreamsGroupRules {
    private StreamsGroupRules() {}

    static void addTo(RuleTable table) {
        table.broker(
                Apis.STREAMS_GROUP_HEARTBEAT,
                request(READ, GROUP, StreamsGroupHeartbeatRequest::groupId),
                Rule.of(DESCRIBE, TOPIC, Effect.REQUEST, StreamsGroupRules::checkTopologyTopics),
                // This permission is checked by the coordinator, because only the coordinator knows
                // which internal topics are missing.
                when(
                        "missing internal topics",
                        orOnCluster(CREATE, elsewhere(CREATE, TOPIC, Effect.EACH))));
        table.broker(
                Apis.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                request(READ, GROUP, StreamsGroupTopologyDescriptionUpdateRequest::groupId));
        table.broker(
                Apis.STREAMS_GROUP_DESCRIBE,
                each(
                        DESCRIBE,
                        GROUP,
                        StreamsGroupDescribeRequest::groupIds,
                        id -> id,
                        StreamsGroupDescribeResponse::groups),
                authorizedOperations(GROUP, AuthorizedOperationsFilter::filterStreamsGroups),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, StreamsGroupRules::checkDescribedTopics));
    }

    /// Rejects the heartbeat if the client may not describe one of the topics in its topology.
    private static void checkTopologyTopics(
            CheckedRequest<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse> request) {
        ConsumerGroupRules.checkSubscribedTopics(
                request, List.copyOf(StreamsGroupMessages.topics(request.message())));
    }

    /// Hides a group entirely if its topology contains a topic that the client may not describe.
    private static void checkDescribedTopics(
            CheckedRequest<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse> request) {
        DescribedGroups.hide(
                request,
                StreamsGroupDescribeResponse::groups,
                StreamsGroupRules::topics,
                group ->
                        new DescribedGroup()
                                .groupId(group.groupId())
                                .errorCode(TOPIC.authorizationError().code())
                                .errorMessage(
                                        "The described group uses topics that the client is not"
                                                + " authorized to describe."));
    }

    private static Stream<String> topics(DescribedGroup group) {
        StreamsGroupDescribeResponse.Topology topology = group.topology();
        List<Subtopology> subtopologies = topology == null ? null : topology.subtopologies();
        return subtopologies == null
                ? Stream.empty()
                : subtopologies.stream().flatMap(StreamsGroupRules::topics);
    }

    private static Stream<String> topics(Subtopology subtopology) {
        return Stream.of(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSinkTopics().stream(),
                        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name),
                        subtopology.stateChangelogTopics().stream().map(TopicInfo::name))
                .flatMap(names -> names);
    }
}
