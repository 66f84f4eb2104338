package dev.odradek.benchmarks.load;

import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/// Requests with which a client makes a broker keep state for it.
public final class StateRequests {
    private static final short ACKS_ALL = -1;
    private static final int TIMEOUT_MS = 30_000;
    private static final int NO_GENERATION = -1;

    private StateRequests() {}

    /// Writes one record of an idempotent producer to each partition.
    public static ProduceRequest produce(Topic topic, long producerId, int sequence) {
        var data = new TopicProduceData().topicId(topic.id());
        for (int partition = 0; partition < topic.partitions(); partition++) {
            ByteBuf batch = Unpooled.buffer();
            try (var builder = new RecordBatchBuilder(batch, Codec.of(Compression.NONE))) {
                builder.producer(producerId, (short) 0, sequence)
                        .append(System.currentTimeMillis(), null, new byte[1]);
                builder.finish();
            }
            data.partitionData()
                    .add(
                            new PartitionProduceData()
                                    .index(partition)
                                    .records(new BufferedRecords(batch)));
        }
        return new ProduceRequest().acks(ACKS_ALL).timeoutMs(TIMEOUT_MS).topicData(List.of(data));
    }

    /// Commits an offset of each partition, for a group without members.
    public static OffsetCommitRequest commit(Topic topic, String group) {
        var offsets = new OffsetCommitRequestTopic().topicId(topic.id()).name(topic.name());
        for (int partition = 0; partition < topic.partitions(); partition++) {
            offsets.partitions()
                    .add(
                            new OffsetCommitRequestPartition()
                                    .partitionIndex(partition)
                                    .committedMetadata(""));
        }
        return new OffsetCommitRequest()
                .groupId(group)
                .generationIdOrMemberEpoch(NO_GENERATION)
                .memberId("")
                .topics(List.of(offsets));
    }

    /// The first such request creates `__consumer_offsets`.
    public static FindCoordinatorRequest findCoordinator(String group) {
        return new FindCoordinatorRequest().coordinatorKeys(List.of(group));
    }

    /// Requests the metadata without any topics.
    public static MetadataRequest brokers() {
        return new MetadataRequest().topics(List.of());
    }
}
