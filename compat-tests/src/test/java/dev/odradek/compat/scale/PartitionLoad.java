package dev.odradek.compat.scale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.hostile.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// A producer and a consumer of one partition, each with a connection of its own. In each round the
/// consumer waits in a fetch session for the batch that the producer sends.
public final class PartitionLoad {
    /// The latest versions that identify topics by name and have a fixed-size response header.
    private static final short PRODUCE_VERSION = 8;

    private static final short FETCH_VERSION = 11;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Wire producer;
    private final Wire consumer;
    private final String topic;
    private final int partition;
    private final List<byte[]> produceRequests;
    private int sessionId;
    private int round;

    /// @param producer closed by the caller, like `consumer`
    public PartitionLoad(Wire producer, Wire consumer, String topic, int partition) {
        this.producer = producer;
        this.consumer = consumer;
        this.topic = topic;
        this.partition = partition;
        this.produceRequests =
                List.of(
                        produce(Compression.NONE),
                        produce(Compression.lz4().build()),
                        produce(Compression.zstd().build()));
    }

    /// Produces and fetches one record per round.
    public void run(int rounds) throws IOException {
        for (int end = round + rounds; round < end; round++) {
            consumer.send(fetch());
            producer.send(produceRequests.get(round % produceRequests.size()));

            var produced = new ProduceResponseData(body(producer), PRODUCE_VERSION);
            var appended = produced.responses().iterator().next().partitionResponses().getFirst();
            assertThat(appended.errorCode()).isZero();
            assertThat(appended.baseOffset()).isEqualTo(round);

            var fetched = new FetchResponseData(body(consumer), FETCH_VERSION);
            sessionId = fetched.sessionId();
            assertThat(sessionId).isNotZero();
            assertThat(fetched.responses().getFirst().partitions().getFirst().highWatermark())
                    .isEqualTo(round + 1);
        }
    }

    private byte[] produce(Compression compression) {
        var records = MemoryRecords.withRecords(compression, new SimpleRecord(new byte[500]));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        var data =
                new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(records);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(List.of(data)));
        return Wire.frame(ApiKeys.PRODUCE, PRODUCE_VERSION, request);
    }

    private byte[] fetch() {
        var position =
                new FetchRequestData.FetchPartition()
                        .setPartition(partition)
                        .setFetchOffset(round)
                        .setPartitionMaxBytes(1 << 20);
        var request =
                new FetchRequestData()
                        .setMinBytes(1)
                        .setMaxWaitMs(60_000)
                        .setSessionId(sessionId)
                        .setSessionEpoch(round)
                        .setTopics(
                                List.of(
                                        new FetchRequestData.FetchTopic()
                                                .setTopic(topic)
                                                .setPartitions(List.of(position))));
        return Wire.frame(ApiKeys.FETCH, FETCH_VERSION, request);
    }

    private static ByteBufferAccessor body(Wire connection) throws IOException {
        Wire.Result result = connection.receive(TIMEOUT);
        if (result instanceof Wire.Result.Response(ByteBuffer payload)) {
            return new ByteBufferAccessor(payload.position(Integer.BYTES));
        }
        throw new AssertionError("Expected a response, but got " + result);
    }
}
