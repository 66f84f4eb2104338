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
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests fetches of data that is not in the page cache. The event loop must never block on the
/// disk, even for indexes and batch headers. The simulated disk reports blocking on the loop as an
/// invariant violation.
@SuppressWarnings("NullAway.Init") // initialized in open()
class ColdFetchTest {
    private static final Path DATA = Path.of("/data");
    private static final int BATCHES = 300;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(3));
    private final SimDisk disk = new SimDisk(new Random(4), clock, MetadataOrder.JOURNALLED);
    private final TaskQueue loop = tasks.queue("loop", 100);
    private final List<FetchResponse> responses = new ArrayList<>();
    private HandleCache handles;
    private Partition partition;
    private FetchService fetches;
    private @Nullable Runnable cancel;

    @BeforeEach
    void open() throws IOException {
        disk.mount().createDirectories(DATA);
        handles = new HandleCache(disk.mount(), 1_000);
        LogConfig config =
                LogConfig.defaults()
                        .with(
                                SegmentConfig.DEFAULTS
                                        .withSegmentBytes(16 * 1024)
                                        .withIndexIntervalBytes(100));
        var logs =
                LogDirectories.open(
                        clock,
                        tasks,
                        handles,
                        new Random(5),
                        LogDirectorySettings.defaults(List.of(DATA), null, -1),
                        _ -> config);
        var log = logs.create(new TopicPartition(TOPIC, 0), TOPIC_ID, config);
        partition = new Partition(StandaloneBroker.context(BROKER, clock), log);
        partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
        fetches =
                new FetchService(
                        (_, _, _, _) -> new PartitionLookup.Found(partition),
                        ReplicaSelector.LEADER,
                        new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                        new FetchSessions(10, 100, new Random(1)),
                        new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                        clock,
                        new FetchService.Limits(1_000_000, 300_000, true));
        for (int i = 0; i < BATCHES; i++) {
            partition.append(batch("x".repeat(200)), AppendOrigin.CLIENT, true);
        }
        disk.forbidWaits(loop::isOwner);
    }

    private void evict() throws IOException {
        Path directory = partition.log().directory();
        for (String name : disk.mount().list(directory)) {
            disk.evict(directory.resolve(name));
        }
    }

    private void fetch(long offset) {
        var request =
                new FetchRequest().minBytes(1).maxBytes(5_000).maxWaitMs(500).sessionEpoch(-1);
        var topic = new FetchRequest.FetchTopic().topic(TOPIC);
        topic.partitions()
                .add(
                        new FetchRequest.FetchPartition()
                                .fetchOffset(offset)
                                .partitionMaxBytes(5_000));
        request.topics().add(topic);
        loop.execute(() ->
                cancel =
                        fetches.fetch(
                                request,
                                (short) 12,
                                FetchAuthorization.ALLOW_ALL,
                                FetchAdmission.UNLIMITED,
                                null,
                                loop,
                                responses::add));
    }

    private static PartitionData data(FetchResponse response) {
        return response.responses().getFirst().partitions().getFirst();
    }

    private static int bytes(FetchResponse response) {
        var records = data(response).records();
        return records == null ? 0 : records.sizeBytes();
    }

    private static void release(FetchResponse response) {
        if (data(response).records() instanceof LogSlice slice) {
            slice.release();
        }
    }

    @Test
    void servesCachedFetchOnEventLoop() {
        fetch(BATCHES / 2);
        tasks.runDue();

        assertThat(bytes(responses.getFirst())).isPositive();
        assertThat(disk.waits()).isZero();
        release(responses.getFirst());
    }

    @Test
    void coldFetchNeverBlocksEventLoop() throws IOException {
        for (long offset = 0; offset < BATCHES; offset += 7) {
            evict();
            handles.close(); // also closes the cached file handles
            long before = disk.waits();

            fetch(offset);
            tasks.runDue();

            FetchResponse response = responses.removeFirst();
            assertThat(data(response).errorCode()).isZero();
            assertThat(data(response).records()).isInstanceOf(LogSlice.class);
            assertThat(disk.waits()).isGreaterThan(before);
            release(response);
        }
    }

    /// Validates the test above: without the page cache probe, the loop blocks and the disk detects
    /// it.
    @Test
    void detectsBlockedEventLoopWithoutProbe() throws IOException {
        fetch(5);
        tasks.runDue();
        release(responses.removeFirst());
        evict();
        disk.breakProbe();

        fetch(5);
        tasks.runDue();

        assertThat(data(responses.getFirst()).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }

    @Test
    void cancelsColdFetchWhenClientDisconnects() throws IOException {
        evict();
        fetch(5);
        assertThat(tasks.runUntil(() -> cancel != null, 0)).isTrue();
        assertThat(responses).isEmpty();
        Runnable end = cancel;
        loop.execute(end == null ? () -> {} : end);

        tasks.runDue();

        assertThat(responses).hasSize(1);
        assertThat(responses.getFirst().responses()).isEmpty();
    }

    @Test
    void doesNotMissAppendDuringWorkerRead() throws IOException {
        evict();
        fetch(BATCHES);
        tasks.runDue();
        assertThat(responses).isEmpty();
        partition.append(batch("a"), AppendOrigin.CLIENT, true);
        evict();

        tasks.runDue();

        assertThat(bytes(responses.getFirst())).isPositive();
        release(responses.getFirst());
        tasks.runForMs(1_000);
        assertThat(responses).hasSize(1);
    }
}
