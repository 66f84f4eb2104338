package dev.odradek.broker.simulation.workload.quota;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.broker.simulation.node.PipelineChecks;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.ProduceRequest;
import io.netty.buffer.Unpooled;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Sends requests that use up quotas, in versions that every release supports.
final class GreedyRequests {
    static final TopicPartition PARTITION = new TopicPartition("greedy", 0);

    private static final short PRODUCE_VERSION = 9;
    private static final short FETCH_VERSION = 12;

    /// The next version is rejected instead of being throttled. Source: KIP-599.
    private static final short LENIENT_CREATE_VERSION = 5;

    private static final short DELETE_VERSION = 5;
    private static final short METADATA_VERSION = 4;

    /// So many entries exceed the heap that a connection may take without asking.

    private static final int TIMEOUT_MS = 1_000;

    private final ClusterClient client;
    private final RawConnection connection;
    private final Consumer<Message> onResponse;

    GreedyRequests(ClusterClient client, RawConnection connection, Consumer<Message> onResponse) {
        this.client = client;
        this.connection = connection;
        this.onResponse = onResponse;
    }

    void produce(int acks) {
        connection.send(Apis.PRODUCE, PRODUCE_VERSION, oneRecord().acks((short) acks), onResponse);
    }

    /// Uses quota and request memory but no disk space, because the partition does not exist.
    void produceInVain(int sizeBytes) {
        ProduceRequest request = oneRecord();
        request.topicData()
                .getFirst()
                .partitionData()
                .getFirst()
                .index(1)
                .records(new BufferedRecords(Unpooled.wrappedBuffer(new byte[sizeBytes])));
        connection.send(Apis.PRODUCE, PRODUCE_VERSION, request, onResponse);
    }

    private ProduceRequest oneRecord() {
        return new ClientBatch(null, -1, (short) -1, -1, 0, 1).request(PARTITION, client);
    }

    /// Reads from the start of the log, after waiting for more bytes than there are. A partition
    /// that does not exist gives the response room for those.
    void fetch(int maxBytes, int waitMs) {
        var topic = new FetchRequest.FetchTopic().topic(PARTITION.topic());
        topic.partitions().add(new FetchRequest.FetchPartition().partitionMaxBytes(maxBytes));
        topic.partitions()
                .add(
                        new FetchRequest.FetchPartition()
                                .partition(1)
                                .partitionMaxBytes(Integer.MAX_VALUE));
        var request =
                new FetchRequest()
                        .minBytes(Integer.MAX_VALUE)
                        .maxWaitMs(waitMs)
                        .topics(List.of(topic));
        connection.send(Apis.FETCH, FETCH_VERSION, request, onResponse);
    }

    /// Sends a request that is small on the wire, but needs its user's share of the heap.
    void sendHeavy() {
        var topic = new MetadataRequest.MetadataRequestTopic().name(PARTITION.topic());
        var request =
                new MetadataRequest()
                        .allowAutoTopicCreation(false)
                        .topics(Collections.nCopies(PipelineChecks.HEAVY_TOPICS, topic));
        connection.send(Apis.METADATA, METADATA_VERSION, request, onResponse);
    }

    void createAndDeleteTopic(String name, boolean isStrict) {
        var topic =
                new CreateTopicsRequest.CreatableTopic()
                        .name(name)
                        .numPartitions(2)
                        .replicationFactor((short) -1);
        connection.send(
                Apis.CREATE_TOPICS,
                (short) (LENIENT_CREATE_VERSION + (isStrict ? 1 : 0)),
                new CreateTopicsRequest().timeoutMs(TIMEOUT_MS).topics(List.of(topic)),
                onResponse);
        connection.send(
                Apis.DELETE_TOPICS,
                DELETE_VERSION,
                new DeleteTopicsRequest().timeoutMs(TIMEOUT_MS).topicNames(List.of(name)),
                onResponse);
    }
}
