package dev.odradek.benchmarks.load;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Sends requests that cover many partitions to a single node, one at a time.
public final class WideClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(10);
    private static final RecordShape RECORD = RecordShape.plain(100, 1);
    private static final int NO_GENERATION = -1;
    private static final Set<Short> COORDINATOR_NOT_READY =
            Set.of(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code(),
                    ErrorCode.COORDINATOR_NOT_AVAILABLE.code(),
                    ErrorCode.NOT_COORDINATOR.code());

    private final BlockingClient client;

    /// @param port a port on the loopback address
    public WideClient(int port) throws IOException {
        this.client = new BlockingClient(port);
    }

    /// Appends one record to each partition of the topic.
    public void produce(Topic topic, long timestampMs) throws IOException {
        List<PartitionProduceData> partitions =
                IntStream.range(0, topic.partitions())
                        .mapToObj(index ->
                                new PartitionProduceData()
                                        .index(index)
                                        .records(
                                                new BufferedRecords(
                                                        RECORD.batch(index, timestampMs))))
                        .toList();
        var request =
                new ProduceRequest()
                        .acks((short) 1)
                        .timeoutMs(Math.toIntExact(TIMEOUT.toMillis()))
                        .topicData(
                                List.of(
                                        new TopicProduceData()
                                                .topicId(topic.id())
                                                .partitionData(partitions)));
        for (var partition :
                client.call(Apis.PRODUCE, request).responses().getFirst().partitionResponses()) {
            check("Produce", partition.errorCode());
        }
    }

    /// Commits an offset for each partition of the topic. Waits until the group's coordinator has
    /// loaded its state.
    public void commit(String group, Topic topic, long offset) throws IOException {
        List<OffsetCommitRequestPartition> partitions =
                IntStream.range(0, topic.partitions())
                        .mapToObj(index ->
                                new OffsetCommitRequestPartition()
                                        .partitionIndex(index)
                                        .committedOffset(offset)
                                        .committedLeaderEpoch(0)
                                        .committedMetadata(""))
                        .toList();
        var request =
                new OffsetCommitRequest()
                        .groupId(group)
                        .generationIdOrMemberEpoch(NO_GENERATION)
                        .memberId("")
                        .topics(
                                List.of(
                                        new OffsetCommitRequestTopic()
                                                .topicId(topic.id())
                                                .name(topic.name())
                                                .partitions(partitions)));
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            var results = client.call(Apis.OFFSET_COMMIT, request).topics().getFirst().partitions();
            if (!COORDINATOR_NOT_READY.contains(results.getFirst().errorCode())
                    || System.nanoTime() > deadline) {
                for (var partition : results) {
                    check("OffsetCommit", partition.errorCode());
                }
                return;
            }
            // The first FindCoordinator request creates the offsets topic.
            client.call(
                    Apis.FIND_COORDINATOR,
                    new FindCoordinatorRequest().coordinatorKeys(List.of(group)));
            LockSupport.parkNanos(RETRY_BACKOFF.toNanos());
        }
    }

    /// Requests the metadata of all topics, and returns those whose names have the prefix.
    public List<Topic> topics(String prefix) throws IOException {
        var metadata = client.call(Apis.METADATA, new MetadataRequest().topics(null));
        int port = metadata.brokers().getFirst().port();
        return metadata.topics().stream()
                .map(topic ->
                        new Topic(
                                Objects.requireNonNull(topic.name()),
                                topic.topicId(),
                                Collections.nCopies(topic.partitions().size(), port)))
                .filter(topic -> topic.name().startsWith(prefix))
                .sorted(Comparator.comparing(Topic::name))
                .toList();
    }

    private static void check(String api, short errorCode) throws IOException {
        if (errorCode != 0) {
            throw new IOException(api + ": error code " + errorCode);
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
