package dev.odradek.broker.simulation.client;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A batch of consecutive values from one producer for one partition.
///
/// @param transactionalId null for non-transactional records
/// @param firstValue the first value, as created by `History.value`
public record ClientBatch(
        @Nullable String transactionalId,
        long producerId,
        short producerEpoch,
        int sequence,
        long firstValue,
        int count) {
    private static final int ACK_TIMEOUT_MS = 3_000;
    private static final short ACKS_ALL = -1;

    public ProduceRequest request(TopicPartition partition, ClusterClient client) {
        return request(partition, client.topicId(partition.topic()), client.timestampMs());
    }

    public ProduceRequest request(TopicPartition partition, Uuid topicId, long timestampMs) {
        BufferedRecords records = records(timestampMs, partition.equals(CompactedTopic.PARTITION));
        return new ProduceRequest()
                .transactionalId(transactionalId)
                .acks(ACKS_ALL)
                .timeoutMs(ACK_TIMEOUT_MS)
                .topicData(
                        List.of(
                                new ProduceRequest.TopicProduceData()
                                        .name(partition.topic())
                                        .topicId(topicId)
                                        .partitionData(
                                                List.of(
                                                        new ProduceRequest.PartitionProduceData()
                                                                .index(partition.partition())
                                                                .records(records)))));
    }

    public BufferedRecords records(long timestampMs) {
        return records(timestampMs, false);
    }

    public BufferedRecords records(long timestampMs, boolean hasKeys) {
        ByteBuf bytes = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(bytes, Codec.NONE)) {
            builder.producer(producerId, producerEpoch, sequence)
                    .transactional(transactionalId != null);
            for (int i = 0; i < count; i++) {
                long value = firstValue + i;
                builder.append(
                        timestampMs,
                        hasKeys ? Unpooled.copyLong(CompactedTopic.keyOf(value)) : null,
                        hasKeys && CompactedTopic.isTombstone(value)
                                ? null
                                : Unpooled.copyLong(value));
            }
            builder.finish();
        }
        return new BufferedRecords(bytes);
    }
}
