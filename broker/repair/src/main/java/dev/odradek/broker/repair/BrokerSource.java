package dev.odradek.broker.repair;

import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.fetch.DamageTag;
import dev.odradek.broker.repair.OtherReplicas.Fault;
import dev.odradek.broker.repair.OtherReplicas.Read;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Reads from another broker as a consumer, which Kafka's followers also serve (KIP-392). A replica
/// fetch would tell the leader that this replica has fallen behind. As a consumer, it reaches only
/// committed records.
record BrokerSource(BrokerClient client, int brokerId, boolean isInSync, PartitionLog log)
        implements OtherReplicas.Source {
    private static final int FETCH_BYTES = 1024 * 1024;

    /// The other broker may have to download the records from remote storage.
    private static final int WAIT_MS_MAX = 2_000;

    @Override
    public String name() {
        return "broker " + brokerId;
    }

    @Override
    public void read(long offset, Consumer<Read> onDone) {
        var partition =
                new FetchPartition()
                        .partition(log.topicPartition().partition())
                        .fetchOffset(offset)
                        .partitionMaxBytes(FETCH_BYTES);
        var topic =
                new FetchTopic()
                        .topic(log.topicPartition().topic())
                        .topicId(log.topicId())
                        .partitions(List.of(partition));
        client.send(
                brokerId,
                Apis.FETCH,
                new FetchRequest()
                        .minBytes(1)
                        .maxWaitMs(WAIT_MS_MAX)
                        .maxBytes(FETCH_BYTES)
                        .topics(List.of(topic))
                        .unknownTaggedFields(DamageTag.request()),
                response -> onFetched(partitionOf(response), offset, onDone),
                e ->
                        onDone.accept(
                                new Read.Failed(
                                        "did not respond (" + e.reason() + ")",
                                        Fault.UNAVAILABLE)));
    }

    private void onFetched(PartitionData data, long offset, Consumer<Read> onDone) {
        if (data.errorCode() != ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
            onDone.accept(resultOf(data));
            return;
        }
        listStartOffset(start ->
                onDone.accept(
                        new Read.Failed(
                                "does not have these offsets",
                                Fault.NO_COPY,
                                start > offset ? start : -1)));
    }

    /// Queries the replica's log start offset, which a failed fetch does not return.
    ///
    /// @param onDone receives -1 if the request fails
    private void listStartOffset(LongConsumer onDone) {
        var partition =
                new ListOffsetsPartition()
                        .partitionIndex(log.topicPartition().partition())
                        .timestamp(OffsetForTime.EARLIEST);
        var topic =
                new ListOffsetsTopic()
                        .name(log.topicPartition().topic())
                        .partitions(List.of(partition));
        client.send(
                brokerId,
                Apis.LIST_OFFSETS,
                new ListOffsetsRequest()
                        .replicaId(ReplicaIds.DEBUGGING_CONSUMER)
                        .topics(List.of(topic)),
                response -> onDone.accept(offsetOf(response)),
                _ -> onDone.accept(-1));
    }

    private static long offsetOf(ListOffsetsResponse response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.errorCode() == ErrorCode.NONE.code())
                .mapToLong(partition -> partition.offset())
                .findFirst()
                .orElse(-1);
    }

    private static PartitionData partitionOf(FetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .orElseGet(() -> new PartitionData().errorCode(response.errorCode()));
    }

    private Read resultOf(PartitionData data) {
        // A replica that is behind the damage can get those records only from the other sources.
        Fault ifBehind = isInSync ? Fault.UNAVAILABLE : Fault.NO_COPY;
        return switch (ErrorCode.of(data.errorCode())) {
            case NONE ->
                    data.records() instanceof BufferedRecords(ByteBuf batches)
                                    && batches.isReadable()
                            ? new Read.Records(batches)
                            : new Read.Failed("returned no committed records", ifBehind);
            case TOPIC_AUTHORIZATION_FAILED ->
                    new Read.Failed(
                            "denied the fetch: grant the brokers' principal Read on the topic",
                            Fault.UNAVAILABLE);
            case KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE ->
                    new Read.Failed(
                            "cannot read its copy either",
                            Fault.NO_COPY,
                            DamageTag.find(data) instanceof DamageTag damage
                                    ? damage.untilOffset()
                                    : -1);
            default ->
                    new Read.Failed(
                            "returned " + ErrorCode.of(data.errorCode()), Fault.UNAVAILABLE);
        };
    }
}
