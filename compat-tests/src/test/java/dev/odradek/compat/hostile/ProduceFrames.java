package dev.odradek.compat.hostile;

import static dev.odradek.compat.hostile.Wire.frame;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Produce requests of version 7, with acks=all unless specified otherwise.
public final class ProduceFrames {
    /// The version of the requests.
    public static final short VERSION = 7;

    private static final long UNKNOWN_PRODUCER = 7_000;
    private static final int TRANSACTIONAL = 0x10;

    private ProduceFrames() {}

    /// Returns a request that writes to [HostileInput#WRITTEN].
    public static byte[] produce(byte @Nullable [] records) {
        return produce(-1, HostileInput.WRITTEN, records);
    }

    static byte[] produce(int acks, String topic, byte @Nullable [] records) {
        return produce(acks, topic, List.of(partition(records)));
    }

    static byte[] twice(byte[] records) {
        return produce(-1, HostileInput.WRITTEN, List.of(partition(records), partition(records)));
    }

    /// Returns a request with a record of a transaction that is unknown to any coordinator. A node
    /// accepts it if transaction verification is disabled.
    public static byte[] hanging(String topic, long timestamp) {
        byte[] records =
                Batch.of(Compression.NONE, new SimpleRecord(timestamp, new byte[] {'h'}))
                        .producer(UNKNOWN_PRODUCER, 0, 0)
                        .attributes(TRANSACTIONAL)
                        .sealed();
        ProduceRequestData request = request(-1, topic, List.of(partition(records)));
        return frame(ApiKeys.PRODUCE, VERSION, request.setTransactionalId("hanging"));
    }

    private static byte[] produce(
            int acks, String topic, List<ProduceRequestData.PartitionProduceData> partitions) {
        return frame(ApiKeys.PRODUCE, VERSION, request(acks, topic, partitions));
    }

    private static ProduceRequestData request(
            int acks, String topic, List<ProduceRequestData.PartitionProduceData> partitions) {
        var topics = new ProduceRequestData.TopicProduceDataCollection();
        topics.add(
                new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(partitions));
        return new ProduceRequestData()
                .setAcks((short) acks)
                .setTimeoutMs(5_000)
                .setTopicData(topics);
    }

    @SuppressWarnings(
            "NullAway") // the generated class accepts null records but does not annotate them
    private static ProduceRequestData.PartitionProduceData partition(byte @Nullable [] records) {
        return new ProduceRequestData.PartitionProduceData()
                .setIndex(0)
                .setRecords(
                        records == null
                                ? null
                                : MemoryRecords.readableRecords(ByteBuffer.wrap(records)));
    }
}
