package dev.odradek.broker.sizes;

import dev.odradek.broker.RunningNode;
import dev.odradek.broker.sizes.Wire.Call;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.QuotaEntity;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.AlterClientQuotasRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The requests that create and change the items of a [Dimension].
final class Calls {
    static final int TIMEOUT_MS = 200_000;

    private Calls() {}

    static <T> List<T> each(int from, int until, IntFunction<T> item) {
        return IntStream.range(from, until).mapToObj(item).toList();
    }

    static Call<?> createTopics(
            List<String> names, int partitions, int broker, Map<String, String> configs) {
        var request = new CreateTopicsRequest().timeoutMs(TIMEOUT_MS);
        for (String name : names) {
            var topic =
                    new CreateTopicsRequest.CreatableTopic()
                            .name(name)
                            .numPartitions(-1)
                            .replicationFactor((short) -1)
                            .assignments(
                                    each(
                                            0,
                                            partitions,
                                            index ->
                                                    new CreateTopicsRequest
                                                                    .CreatableReplicaAssignment()
                                                            .partitionIndex(index)
                                                            .brokerIds(List.of(broker))));
            configs.forEach((key, value) ->
                    topic.configs()
                            .add(
                                    new CreateTopicsRequest.CreatableTopicConfig()
                                            .name(key)
                                            .value(value)));
            request.topics().add(topic);
        }
        return new Call<>(Apis.CREATE_TOPICS, 4, request);
    }

    static Call<?> deleteTopics(List<String> names) {
        return new Call<>(
                Apis.DELETE_TOPICS,
                4,
                new DeleteTopicsRequest().topicNames(names).timeoutMs(TIMEOUT_MS));
    }

    static Call<?> configure(String topic, String key, String value) {
        var resource =
                new IncrementalAlterConfigsRequest.AlterConfigsResource()
                        .resourceType(ConfigResource.Type.TOPIC.code())
                        .resourceName(topic)
                        .configs(
                                List.of(
                                        new IncrementalAlterConfigsRequest.AlterableConfig()
                                                .name(key)
                                                .value(value)));
        return new Call<>(
                Apis.INCREMENTAL_ALTER_CONFIGS,
                1,
                new IncrementalAlterConfigsRequest().resources(List.of(resource)));
    }

    /// Appends a record to each of the first partitions.
    ///
    /// @param producerId -1 for a producer that is not idempotent
    static Call<ProduceResponse> produce(
            String topic, int partitions, long producerId, long timestampMs) {
        return produce(topic, partitions, producerId, 0, timestampMs);
    }

    static Call<ProduceResponse> produce(
            String topic, int partitions, long producerId, int sequence, long timestampMs) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            if (producerId >= 0) {
                builder.producer(producerId, (short) 0, sequence);
            }
            builder.append(timestampMs, new byte[1], new byte[10]);
            builder.finish();
        }
        var data =
                new ProduceRequest.TopicProduceData()
                        .name(topic)
                        .partitionData(
                                each(
                                        0,
                                        partitions,
                                        index ->
                                                new ProduceRequest.PartitionProduceData()
                                                        .index(index)
                                                        .records(
                                                                new BufferedRecords(
                                                                        batch.duplicate()))));
        return new Call<>(
                Apis.PRODUCE,
                9,
                new ProduceRequest()
                        .acks((short) -1)
                        .timeoutMs(TIMEOUT_MS)
                        .topicData(List.of(data)));
    }

    /// Fetches the first partitions of some topics from their start, with room for a few batches.
    static Call<?> fetch(List<String> topics, int partitions) {
        var wanted =
                each(
                        0,
                        partitions,
                        index ->
                                new FetchRequest.FetchPartition()
                                        .partition(index)
                                        .partitionMaxBytes(100));
        return new Call<>(
                Apis.FETCH,
                12,
                new FetchRequest()
                        .maxBytes(1_010)
                        .sessionEpoch(-1)
                        .topics(
                                topics.stream()
                                        .map(name ->
                                                new FetchRequest.FetchTopic()
                                                        .topic(name)
                                                        .partitions(wanted))
                                        .toList()));
    }

    static Call<?> deleteRecords(String topic, int partitions, long offset) {
        var deleted =
                new DeleteRecordsRequest.DeleteRecordsTopic()
                        .name(topic)
                        .partitions(
                                each(
                                        0,
                                        partitions,
                                        index ->
                                                new DeleteRecordsRequest.DeleteRecordsPartition()
                                                        .partitionIndex(index)
                                                        .offset(offset)));
        return new Call<>(
                Apis.DELETE_RECORDS,
                2,
                new DeleteRecordsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(deleted)));
    }

    static Call<?> commit(String group, List<String> topics, int partitions) {
        var offsets =
                each(
                        0,
                        partitions,
                        index ->
                                new OffsetCommitRequest.OffsetCommitRequestPartition()
                                        .partitionIndex(index));
        return new Call<>(
                Apis.OFFSET_COMMIT,
                8,
                new OffsetCommitRequest()
                        .groupId(group)
                        .topics(
                                topics.stream()
                                        .map(name ->
                                                new OffsetCommitRequest.OffsetCommitRequestTopic()
                                                        .name(name)
                                                        .partitions(offsets))
                                        .toList()));
    }

    static Call<?> joinConsumerGroup(String group, String member, String topic) {
        return new Call<>(
                Apis.CONSUMER_GROUP_HEARTBEAT,
                1,
                new ConsumerGroupHeartbeatRequest()
                        .groupId(group)
                        .memberId(member)
                        .rebalanceTimeoutMs(TIMEOUT_MS)
                        .subscribedTopicNames(List.of(topic))
                        .topicPartitions(List.of()));
    }

    static Call<?> joinShareGroup(String group, String member, String topic) {
        return new Call<>(
                Apis.SHARE_GROUP_HEARTBEAT,
                1,
                new ShareGroupHeartbeatRequest()
                        .groupId(group)
                        .memberId(member)
                        .subscribedTopicNames(List.of(topic)));
    }

    static Call<?> joinStreamsGroup(String group, String member, String topic) {
        var topology =
                new StreamsGroupHeartbeatRequest.Topology()
                        .subtopologies(
                                List.of(
                                        new StreamsGroupHeartbeatRequest.Subtopology()
                                                .subtopologyId("0")
                                                .sourceTopics(List.of(topic))));
        return new Call<>(
                Apis.STREAMS_GROUP_HEARTBEAT,
                0,
                new StreamsGroupHeartbeatRequest()
                        .groupId(group)
                        .memberId(member)
                        .processId(member)
                        .rebalanceTimeoutMs(TIMEOUT_MS)
                        .topology(topology)
                        .activeTasks(List.of())
                        .standbyTasks(List.of())
                        .warmupTasks(List.of()));
    }

    static Call<?> findCoordinator(byte type) {
        return new Call<>(
                Apis.FIND_COORDINATOR,
                6,
                new FindCoordinatorRequest()
                        .keyType(type)
                        .coordinatorKeys(List.of("any:" + RunningNode.CLUSTER_ID + ":0")));
    }

    static Call<?> initProducer(String transactionalId) {
        return new Call<>(
                Apis.INIT_PRODUCER_ID,
                4,
                new InitProducerIdRequest()
                        .transactionalId(transactionalId)
                        .transactionTimeoutMs(60_000));
    }

    /// Lets each of some users read one topic.
    static Call<?> createAcls(List<String> topics) {
        return new Call<>(
                Apis.CREATE_ACLS,
                2,
                new CreateAclsRequest()
                        .creations(
                                topics.stream()
                                        .map(topic ->
                                                new CreateAclsRequest.AclCreation()
                                                        .resourceType(ResourceType.TOPIC.code())
                                                        .resourceName(topic)
                                                        .principal(
                                                                "User:user"
                                                                        + topic.hashCode() % 1_000)
                                                        .host("*")
                                                        .operation(AclOperation.READ.code())
                                                        .permissionType(
                                                                AclEntry.PermissionType.ALLOW
                                                                        .code()))
                                        .toList()));
    }

    static Call<?> deleteAcls(String topic) {
        var filter =
                new DeleteAclsRequest.DeleteAclsFilter()
                        .resourceTypeFilter(ResourceType.TOPIC.code())
                        .resourceNameFilter(topic)
                        .principalFilter(null)
                        .hostFilter(null)
                        .operation(AclOperation.ANY.code())
                        .permissionType(AclEntry.PermissionType.ANY.code());
        return new Call<>(Apis.DELETE_ACLS, 2, new DeleteAclsRequest().filters(List.of(filter)));
    }

    /// Sets a quota that no test reaches.
    ///
    /// @param clientId null for the default
    static Call<?> setQuota(@Nullable String clientId) {
        var entry =
                new AlterClientQuotasRequest.EntryData()
                        .entity(
                                List.of(
                                        new AlterClientQuotasRequest.EntityData()
                                                .entityType(QuotaEntity.CLIENT_ID)
                                                .entityName(clientId)))
                        .ops(
                                List.of(
                                        new AlterClientQuotasRequest.OpData()
                                                .key("producer_byte_rate")
                                                .value(1e12)));
        return new Call<>(
                Apis.ALTER_CLIENT_QUOTAS,
                1,
                new AlterClientQuotasRequest().entries(List.of(entry)));
    }
}
