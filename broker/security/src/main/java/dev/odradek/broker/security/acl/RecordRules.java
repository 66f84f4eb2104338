package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.eachWithin;
import static dev.odradek.broker.security.acl.Rule.elsewhere;
import static dev.odradek.broker.security.acl.Rule.orOnCluster;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.broker.security.acl.Rule.when;
import static dev.odradek.metadata.AclOperation.CLUSTER_ACTION;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.WRITE;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.CLUSTER_NAME;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;
import static dev.odradek.metadata.ResourceType.TRANSACTIONAL_ID;

import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.metadata.AclOperation;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import org.jspecify.annotations.Nullable;

/// Rules for writing, reading and deleting the records of partitions.
final class RecordRules {
    private static final int PRODUCE_IDS_SINCE = 13;

    private static final Rule<ListOffsetsRequest, ListOffsetsResponse> DESCRIBE_LISTED_TOPICS =
            each(
                    DESCRIBE,
                    TOPIC,
                    ListOffsetsRequest::topics,
                    topic -> topic.name(),
                    ListOffsetsResponse::topics);

    private RecordRules() {}

    static void addTo(RuleTable table) {
        table.broker(
                Apis.PRODUCE,
                when(
                        "transactional producer",
                        request(WRITE, TRANSACTIONAL_ID, ProduceRequest::transactionalId)),
                when(
                        "to copy into a mirror",
                        request(
                                AclOperation.ALTER,
                                CLUSTER,
                                produce -> produce.acks() == CopyWrite.ACKS ? CLUSTER_NAME : null)),
                eachWithin(
                        WRITE,
                        TOPIC,
                        ProduceRequest::topicData,
                        RecordRules::producedTopic,
                        ProduceResponse::responses),
                when(
                        "to copy into a mirror",
                        eachWithin(
                                AclOperation.ALTER,
                                TOPIC,
                                produce ->
                                        produce.acks() == CopyWrite.ACKS
                                                ? produce.topicData()
                                                : null,
                                RecordRules::producedTopic,
                                ProduceResponse::responses)));
        // A fetch session reads partitions that its request does not name, so FetchAccess checks
        // each partition when it is read.
        table.broker(
                Apis.FETCH,
                when("consumer", elsewhere(READ, TOPIC, Effect.EACH)),
                when("follower broker", elsewhere(CLUSTER_ACTION, CLUSTER, Effect.EACH)));
        table.broker(
                Apis.SHARE_FETCH,
                request(READ, GROUP, ShareFetchRequest::groupId),
                elsewhere(READ, TOPIC, Effect.EACH));
        table.broker(
                Apis.SHARE_ACKNOWLEDGE,
                request(READ, GROUP, ShareAcknowledgeRequest::groupId),
                elsewhere(READ, TOPIC, Effect.EACH));
        table.broker(
                Apis.LIST_OFFSETS,
                when(
                        "follower broker, instead of Describe",
                        elsewhere(CLUSTER_ACTION, CLUSTER, Effect.EACH)),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, RecordRules::listOffsets));
        table.broker(
                Apis.OFFSET_FOR_LEADER_EPOCH,
                orOnCluster(
                        CLUSTER_ACTION,
                        each(
                                DESCRIBE,
                                TOPIC,
                                OffsetForLeaderEpochRequest::topics,
                                topic -> topic.topic(),
                                OffsetForLeaderEpochResponse::topics)));
        table.broker(
                Apis.DELETE_RECORDS,
                each(
                        DELETE,
                        TOPIC,
                        DeleteRecordsRequest::topics,
                        topic -> topic.name(),
                        DeleteRecordsResponse::topics));
        table.broker(
                Apis.DESCRIBE_PRODUCERS,
                each(
                        READ,
                        TOPIC,
                        DescribeProducersRequest::topics,
                        topic ->
                                TopicNames.validationError(topic.name()).isPresent()
                                        ? null
                                        : topic.name(),
                        DescribeProducersResponse::topics));
    }

    /// A follower lists offsets when its position is out of range, so the permission to replicate
    /// must suffice for that.
    private static void listOffsets(
            CheckedRequest<ListOffsetsRequest, ListOffsetsResponse> request) {
        if (request.message().replicaId() == ReplicaIds.CONSUMER
                || !request.isAllowed(
                        CLUSTER_ACTION, CLUSTER, CLUSTER_NAME, Action.Purpose.FILTER)) {
            DESCRIBE_LISTED_TOPICS.check().of(request);
        }
    }

    private static @Nullable String producedTopic(
            CheckedRequest<ProduceRequest, ProduceResponse> checked,
            ProduceRequest.TopicProduceData topic) {
        return checked.topicName(PRODUCE_IDS_SINCE, topic.topicId(), topic.name());
    }
}
