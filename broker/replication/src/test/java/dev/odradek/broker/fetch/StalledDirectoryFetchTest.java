package dev.odradek.broker.fetch;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Fetches of records that are not in memory, while the worker of one log directory is blocked.
/// Half of the partitions are in that directory, and half in a healthy one.
@SuppressWarnings("NullAway.Init") // initialized in open()
class StalledDirectoryFetchTest {
    private static final int PARTITIONS = 40;
    private static final int MAX_WAIT_MS = 500;
    private static final int FOLLOWER = BROKER + 1;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(3));
    private final SimDisk disk = new SimDisk(new Random(4), clock, MetadataOrder.JOURNALLED);
    private final TaskQueue loop = tasks.queue("loop", 100);
    private final BlockingPool pool = new BlockingPool();
    private final ColdReads coldReads = new ColdReads(pool, 1, clock);
    private final List<Partition> partitions = new ArrayList<>();
    private final List<FetchResponse> responses = new ArrayList<>();
    private FetchService fetches;

    /// Holds back the first task, and with it the only worker of that task's directory.
    private final class BlockingPool implements WorkerPool {
        private final WorkerPool threads = tasks.pool("cold-read", 2);
        private final List<Runnable> blocked = new ArrayList<>();

        @Override
        public String name() {
            return threads.name();
        }

        @Override
        public void execute(Runnable task) {
            if (blocked.isEmpty()) {
                blocked.add(task);
            } else {
                threads.execute(task);
            }
        }

        void unblock() {
            threads.execute(blocked.getFirst());
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void open() throws IOException {
        List<Path> directories = List.of(Path.of("/a"), Path.of("/b"));
        for (Path directory : directories) {
            disk.mount().createDirectories(directory);
        }
        LogConfig config = LogConfig.defaults();
        var logs =
                LogDirectories.open(
                        clock,
                        tasks,
                        new HandleCache(disk.mount(), 1_000),
                        new Random(5),
                        LogDirectorySettings.defaults(directories, null, -1),
                        _ -> config);
        for (int i = 0; i < PARTITIONS; i++) {
            var log = logs.create(new TopicPartition(TOPIC, i), TOPIC_ID, config);
            var partition = new Partition(StandaloneBroker.context(BROKER, clock), log);
            partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
            partition.append(batch("x".repeat(200)), AppendOrigin.CLIENT, true);
            partitions.add(partition);
            for (String name : disk.mount().list(log.directory())) {
                disk.evict(log.directory().resolve(name));
            }
        }
        fetches =
                new FetchService(
                        (_, _, index, _) -> new PartitionLookup.Found(partitions.get(index)),
                        ReplicaSelector.LEADER,
                        new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                        new FetchSessions(10, 100, new Random(1)),
                        coldReads,
                        clock,
                        new FetchService.Limits(1_000_000, 300_000, true));
        disk.forbidWaits(loop::isOwner);
        coldReads.execute(logDirectory(0), () -> {});
    }

    @Test
    void returnsTheHealthyPartitionsWithinTheMaxWait() {
        fetch(all());

        tasks.runForMs(MAX_WAIT_MS);

        assertThat(partitionsWithRecords()).isEqualTo(healthy());
    }

    @Test
    void doesNotWaitForADirectoryThatIsKnownToBeStalled() {
        tasks.runForMs(2000);
        fetch(all());

        tasks.runDue();

        assertThat(partitionsWithRecords()).isEqualTo(healthy());
    }

    @Test
    void waitsForTheOnlyDirectoryOfAFetch() {
        fetch(List.of(0));
        tasks.runForMs(5000);
        assertThat(responses).isEmpty();

        pool.unblock();
        tasks.runDue();

        assertThat(partitionsWithRecords()).containsExactly(0);
    }

    @Test
    void returnsAllPartitionsWhenTheDirectoryHasRecovered() {
        fetch(all());
        tasks.runForMs(MAX_WAIT_MS);
        assertThat(partitionsWithRecords()).isEqualTo(healthy());
        pool.unblock();
        tasks.runDue();

        fetch(all());
        tasks.runDue();

        assertThat(partitionsWithRecords()).isEqualTo(all());
        assertThat(coldReads.isIdle()).isTrue();
    }

    @Test
    void sessionReturnsTheSkippedPartitionsWhenTheDirectoryHasRecovered() {
        tasks.runForMs(2000);
        submit(request(all(), 0).sessionEpoch(0));
        tasks.runDue();
        int session = responses.getFirst().sessionId();
        List<Integer> received = partitionsWithRecords();
        assertThat(received).isEqualTo(healthy());
        submit(request(healthy(), 1).sessionId(session).sessionEpoch(1));
        tasks.runForMs(MAX_WAIT_MS);
        assertThat(responses.removeFirst().responses()).isEmpty();

        pool.unblock();
        tasks.runDue();
        submit(request(List.of(), 1).sessionId(session).sessionEpoch(2));
        tasks.runDue();
        received.addAll(partitionsWithRecords());

        assertThat(received).containsExactlyInAnyOrderElementsOf(all());
    }

    @Test
    void pipelinedAcknowledgementDoesNotWaitForAnEarlierRead() {
        int index = healthy().getFirst();
        for (int each : List.of(0, index)) {
            partitions
                    .get(each)
                    .apply(
                            registration(
                                    BROKER,
                                    1,
                                    List.of(BROKER, FOLLOWER),
                                    List.of(BROKER, FOLLOWER)));
        }
        partitions.get(index).append(batch("a"), AppendOrigin.CLIENT, true);
        replicate(0, 0, index, 1);
        int session = responses.removeFirst().sessionId();
        replicate(session, 1, 0, 0);

        replicate(session, 2, index, 2);

        assertThat(responses).isEmpty();
        assertThat(partitions.get(index).log().highWatermark()).isEqualTo(2);
    }

    private void replicate(int session, int epoch, int index, long offset) {
        var topic = new FetchRequest.FetchTopic().topic(TOPIC);
        topic.partitions()
                .add(
                        new FetchRequest.FetchPartition()
                                .partition(index)
                                .fetchOffset(offset)
                                .partitionMaxBytes(999));
        var request =
                new FetchRequest()
                        .replicaId(FOLLOWER)
                        .minBytes(1)
                        .maxWaitMs(MAX_WAIT_MS)
                        .sessionId(session)
                        .sessionEpoch(epoch)
                        .topics(List.of(topic));
        new Grant(2, 0, Long.MAX_VALUE).addTo(request);
        submit(request);
        tasks.runDue();
    }

    private List<Integer> all() {
        return partitions.stream().map(each -> each.topicPartition().partition()).toList();
    }

    private List<Integer> healthy() {
        List<Integer> healthy =
                all().stream().filter(i -> !logDirectory(i).equals(logDirectory(0))).toList();
        assertThat(healthy).hasSize(PARTITIONS / 2);
        return healthy;
    }

    private Path logDirectory(int partition) {
        return partitions.get(partition).log().io().path();
    }

    private void fetch(List<Integer> indexes) {
        submit(request(indexes, 0).sessionEpoch(-1));
    }

    private static FetchRequest request(List<Integer> indexes, long offset) {
        var topic = new FetchRequest.FetchTopic().topic(TOPIC);
        for (int index : indexes) {
            topic.partitions()
                    .add(
                            new FetchRequest.FetchPartition()
                                    .partition(index)
                                    .fetchOffset(offset)
                                    .partitionMaxBytes(999));
        }
        return new FetchRequest().minBytes(1).maxWaitMs(MAX_WAIT_MS).topics(List.of(topic));
    }

    private void submit(FetchRequest request) {
        loop.execute(() ->
                fetches.fetch(
                        request,
                        (short) 12,
                        FetchAuthorization.ALLOW_ALL,
                        FetchAdmission.UNLIMITED,
                        null,
                        loop,
                        responses::add));
    }

    private List<Integer> partitionsWithRecords() {
        assertThat(responses).hasSize(1);
        List<Integer> found = new ArrayList<>();
        for (PartitionData data : responses.removeFirst().responses().getFirst().partitions()) {
            assertThat(data.errorCode()).isZero();
            assertThat(data.highWatermark()).isEqualTo(1);
            if (data.records() instanceof LogSlice slice) {
                found.add(data.partitionIndex());
                slice.release();
            }
        }
        return found;
    }
}
