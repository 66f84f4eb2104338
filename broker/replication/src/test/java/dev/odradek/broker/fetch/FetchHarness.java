package dev.odradek.broker.fetch;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogSlice;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [FetchService] on a simulated disk, whose workers run only when the test says so. Closing it
/// checks that every slice that was read has been sent or released.
final class FetchHarness implements AutoCloseable {
    static final int FOLLOWER = 2;
    static final int WAIT_MS = 500;
    static final List<Integer> REPLICAS = List.of(BROKER, FOLLOWER);

    private static final List<Path> DIRECTORIES = List.of(Path.of("/a"), Path.of("/b"));

    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new Random(3));
    final SimDisk disk = new SimDisk(new Random(4), clock, MetadataOrder.JOURNALLED);
    final TaskQueue loop = tasks.queue("loop", 100);
    private final TestLogs logs = new TestLogs(DIRECTORIES, disk.mount(), tasks);

    /// The tasks that wait for a worker.
    final Queue<Runnable> work = new ArrayDeque<>();

    final ColdReads coldReads = new ColdReads(new ManualPool("cold-read", work), 1, clock);
    final ReplicationThrottle throttle = new ReplicationThrottle(clock, () -> 1);

    /// The hosted partitions, by index. They alternate between two log directories.
    final List<Partition> partitions = new ArrayList<>();

    final List<FetchResponse> responses = new ArrayList<>();

    short version = 12;
    FetchAuthorization authorization = FetchAuthorization.ALLOW_ALL;
    @Nullable ReplicaSelection selection;
    ReplicaSelector selector = ReplicaSelector.LEADER;
    PartitionLookup lookup =
            (_, _, index, _) ->
                    index < partitions.size()
                            ? new PartitionLookup.Found(partitions.get(index))
                            : new PartitionLookup.NotHosted(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

    final FetchService fetches =
            new FetchService(
                    (topicId, topic, index, byTopicId) ->
                            lookup.find(topicId, topic, index, byTopicId),
                    (partition, rack, offset) -> selector.select(partition, rack, offset),
                    throttle,
                    new FetchSessions(10, 100, new Random(1)),
                    coldReads,
                    clock,
                    new FetchService.Limits(10_000_000, 300_000, true));

    private final List<Runnable> cancellations = new ArrayList<>();

    private record ManualPool(String name, Queue<Runnable> work) implements WorkerPool {
        @Override
        public void execute(Runnable task) {
            work.add(task);
        }

        @Override
        public void close() {}
    }

    /// Adds a partition that this broker leads without an in-sync follower.
    ///
    /// @param valueSizes the size of the only value of each batch
    Partition add(int... valueSizes) {
        Partition partition = logs.partition(partitions.size());
        partition.apply(TestLogs.registration(BROKER, 0, REPLICAS, List.of(BROKER)));
        partitions.add(partition);
        IntStream.of(valueSizes).forEach(size -> append(partition, size));
        return partition;
    }

    /// Like [#add], for a partition whose records are not in the page cache.
    Partition addCold(int... valueSizes) {
        Partition partition = add(valueSizes);
        disk.evictAll(partition.log().directory());
        return partition;
    }

    /// Like [#add], for a partition whose offset 0 is only in remote storage.
    void addTiered(RemoteReader reader) {
        partitions.add(logs.tiered(partitions.size(), 1, reader));
    }

    void append(Partition partition, int valueSize) {
        assertThat(
                        partition.append(
                                TestLogs.batch("x".repeat(valueSize)), AppendOrigin.CLIENT, false))
                .isInstanceOf(AppendOutcome.Appended.class);
        tasks.runDue();
    }

    static int batchBytes(int valueSize) {
        return TestLogs.batch("x".repeat(valueSize)).readableBytes();
    }

    /// Returns a consumer's request without a session, which waits for one byte from offset 0 on.
    static FetchRequest request(int... indexes) {
        var topic = new FetchRequest.FetchTopic().topic(TOPIC).topicId(TOPIC_ID);
        for (int index : indexes) {
            topic.partitions()
                    .add(
                            new FetchRequest.FetchPartition()
                                    .partition(index)
                                    .partitionMaxBytes(1_000_000));
        }
        return new FetchRequest()
                .minBytes(1)
                .maxWaitMs(WAIT_MS)
                .sessionEpoch(-1)
                .topics(List.of(topic));
    }

    static FetchRequest.FetchPartition partitionOf(FetchRequest request, int position) {
        return request.topics().getFirst().partitions().get(position);
    }

    static FetchRequest forgetting(FetchRequest request, int index) {
        return request.forgottenTopicsData(
                List.of(
                        new FetchRequest.ForgottenTopic()
                                .topic(TOPIC)
                                .topicId(TOPIC_ID)
                                .partitions(List.of(index))));
    }

    /// Turns the request into that of a follower with two requests at the leader.
    static FetchRequest pipelined(FetchRequest request) {
        new Grant(2, 0, Long.MAX_VALUE).addTo(request.replicaId(FOLLOWER));
        return request;
    }

    void fetch(FetchRequest request) {
        loop.execute(() -> {
            Runnable cancel =
                    fetches.fetch(
                            request,
                            version,
                            authorization,
                            FetchAdmission.UNLIMITED,
                            selection,
                            loop,
                            responses::add);
            if (cancel != null) {
                cancellations.add(cancel);
            }
        });
        tasks.runDue();
    }

    /// Sends a full fetch that does not wait, and returns the ID of its session.
    int openSession(FetchRequest request) {
        fetch(request.sessionEpoch(0).maxWaitMs(0));
        FetchResponse response = responses.removeLast();
        release(response);
        return response.sessionId();
    }

    /// Cancels the first fetch that did not complete at once, as a closed connection does.
    void cancel() {
        loop.execute(cancellations.removeFirst());
        tasks.runDue();
    }

    void runWorkers() {
        while (!work.isEmpty()) {
            work.remove().run();
            tasks.runDue();
        }
    }

    /// Returns the partitions of the latest response.
    List<PartitionData> returned() {
        assertThat(responses).isNotEmpty();
        return partitionsOf(responses.getLast()).toList();
    }

    List<Integer> partitionsWithRecords() {
        return returned().stream()
                .filter(data -> data.records() instanceof LogSlice)
                .map(PartitionData::partitionIndex)
                .toList();
    }

    private static Stream<PartitionData> partitionsOf(FetchResponse response) {
        return response.responses().stream().flatMap(topic -> topic.partitions().stream());
    }

    private static void release(FetchResponse response) {
        partitionsOf(response)
                .forEach(data -> {
                    if (data.records() instanceof LogSlice slice) {
                        slice.release();
                    }
                });
    }

    @Override
    public void close() {
        responses.forEach(FetchHarness::release);
        logs.close();
        assertThat(disk.openFiles()).as("leased files").isEmpty();
    }
}
