package dev.odradek.broker.simulation.workload.slow;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.MetadataRequest;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/// Sends produce, fetch, ListOffsets and describe requests for a partition.
final class DataProbe extends LatencyProbe {
    private static final int FETCH_BYTES = 1024;
    private static final long LATEST = -1;
    private static final short ACKS_LEADER = 1;
    private static final short ACKS_ALL = -1;

    private final LongSupplier values;
    private long highWatermark;

    /// @param values supplies unique record values
    DataProbe(
            PartitionHealth target,
            ClusterClient client,
            LongSupplier values,
            SplittableRandom random) {
        super(target, client, random);
        this.values = values;
    }

    @Override
    public void sendRequest() {
        switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> produce(ACKS_ALL, target.isHealthy());
            case 4, 5, 6 -> produce(ACKS_LEADER, target.hasHealthyLeader());
            case 7, 8 -> fetch();
            case 9, 10 -> listOffsets(random.nextBoolean() ? LATEST : 0);
            default -> describe();
        }
    }

    private void produce(short acks, boolean isHealthy) {
        var batch = new ClientBatch(null, -1, (short) -1, -1, values.getAsLong(), 1);
        send(
                "Produce with acks=" + acks,
                Apis.PRODUCE,
                batch.request(target.partition(), target.topicId(), SimClock.WALL_START_MS)
                        .acks(acks),
                isHealthy,
                response ->
                        response.responses()
                                .getFirst()
                                .partitionResponses()
                                .getFirst()
                                .errorCode());
    }

    private void fetch() {
        var partition =
                new FetchRequest.FetchPartition()
                        .partition(target.partition().partition())
                        .fetchOffset(random.nextLong(highWatermark + 1))
                        .partitionMaxBytes(FETCH_BYTES);
        var topic =
                new FetchRequest.FetchTopic()
                        .topic(target.partition().topic())
                        .topicId(target.topicId())
                        .partitions(List.of(partition));
        send(
                "Fetch",
                Apis.FETCH,
                new FetchRequest().maxBytes(FETCH_BYTES).topics(List.of(topic)),
                target.hasHealthyLeader(),
                response -> {
                    var data = response.responses().getFirst().partitions().getFirst();
                    highWatermark = Math.max(highWatermark, data.highWatermark());
                    return data.errorCode();
                });
    }

    private void listOffsets(long timestamp) {
        var partition =
                new ListOffsetsRequest.ListOffsetsPartition()
                        .partitionIndex(target.partition().partition())
                        .timestamp(timestamp);
        var topic =
                new ListOffsetsRequest.ListOffsetsTopic()
                        .name(target.partition().topic())
                        .partitions(List.of(partition));
        send(
                "ListOffsets for timestamp " + timestamp,
                Apis.LIST_OFFSETS,
                new ListOffsetsRequest().replicaId(-1).timeoutMs(1_000).topics(List.of(topic)),
                target.hasHealthyLeader(),
                response -> response.topics().getFirst().partitions().getFirst().errorCode());
    }

    /// DescribeLogDirs depends on every directory of the broker. Metadata depends on none.
    private void describe() {
        if (!target.hasHealthyLeader() && random.nextBoolean()) {
            var request = new DescribeLogDirsRequest().topics(null);
            send("DescribeLogDirs", Apis.DESCRIBE_LOG_DIRS, request, false, _ -> 0);
        } else {
            var request = new MetadataRequest().topics(null).allowAutoTopicCreation(false);
            send("Metadata", Apis.METADATA, request, true, response -> response.errorCode());
        }
    }
}
