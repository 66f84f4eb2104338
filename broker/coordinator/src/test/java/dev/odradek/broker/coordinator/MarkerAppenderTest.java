package dev.odradek.broker.coordinator;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.registration;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskThresholds;
import dev.odradek.base.disk.StallWatchdog;
import dev.odradek.base.disk.WatchedDisk;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDevice;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.record.EndTxnMarker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the markers that are not simply written: those for a stalled directory or a mirror.
class MarkerAppenderTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final long PRODUCER = 7;
    private static final TransactionEnd ABORT =
            new TransactionEnd(PRODUCER, (short) 0, new EndTxnMarker(false, 0), 1);
    private static final TopicMirror MIRROR = TopicMirror.copying("source", TOPIC_ID, -1, 0, 0);

    private final SimClock clock = new SimClock();
    private final Random random = new Random(1);
    private final SimTasks tasks = new SimTasks(clock, random);
    private final SimMachine machine =
            new SimMachine(
                    tasks, new SimNetwork(tasks, random), "node", random, MetadataOrder.JOURNALLED);
    private final SimDevice device = machine.device(DIRECTORY);
    private final TaskQueue loop;
    private final Partition partition;
    private final Partition offsets;
    private final CoordinatorRuntime<?> groups;
    private final MarkerAppender appender;

    MarkerAppenderTest() {
        SimProcess process = machine.start();
        loop = process.loop("loop");
        Disk disk = new WatchedDisk(machine.disk().mount(), List.of(DIRECTORY));
        var logs = new TestLogs(DIRECTORY, disk, process);
        partition = logs.led(0);
        offsets = logs.partition(InternalTopics.GROUP_OFFSETS, 1, LogConfig.defaults());
        StallWatchdog.start(
                disk, DIRECTORY, process.queue("watchdog", 10), process.pool("prober", 1), _ -> {});
        var config =
                BrokerConfig.of(
                        QuickStart.properties(
                                DIRECTORY, List.of("offsets.commit.timeout.ms=600000")));
        groups = TestGroups.open(config, clock, tasks, 1);
        appender =
                new MarkerAppender(
                        (_, _, _, _) -> new PartitionLookup.Found(partition),
                        groups,
                        TransactionGate.OPEN,
                        clock);
        tasks.runDue();
    }

    @AfterEach
    void endBlockedTasks() {
        tasks.endBlockedTasks();
    }

    @Test
    void waitsForASlowDirectory() {
        device.stall();
        List<ErrorCode> results = append(PRODUCER);
        tasks.runForMs(DiskThresholds.STALL_MS - 500);
        assertThat(results).isEmpty();

        device.resume();
        tasks.runForMs(5_000);

        assertThat(results).containsExactly(ErrorCode.NONE);
    }

    /// The coordinator sends the marker again, so a queued copy could end a later transaction.
    @Test
    void givesUpOnAStalledDirectoryAndDropsTheQueuedMarker() {
        device.stall();
        List<ErrorCode> blocked = append(PRODUCER);
        List<List<ErrorCode>> queued = new ArrayList<>();
        tasks.runForMs(100);
        for (int i = 1; i <= 20; i++) {
            queued.add(append(PRODUCER + i));
        }

        tasks.runForMs(DiskThresholds.STALL_MS + 2_000);
        assertThat(blocked).containsExactly(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(append(PRODUCER)).containsExactly(ErrorCode.REQUEST_TIMED_OUT);
        device.resume();
        tasks.runForMs(5_000);

        assertThat(blocked).hasSize(1);
        assertThat(queued).containsOnly(List.of(ErrorCode.REQUEST_TIMED_OUT));
        assertThat(partition.log().hasProducer(PRODUCER + queued.size())).isFalse();
    }

    @Test
    void givesUpOnTheGroupCoordinatorOfAStalledDirectory() {
        var log = new MemoryLog(1, 0);
        log.commits(false);
        groups.onElection(log);
        tasks.runDue();
        var results = new ArrayList<ErrorCode>();
        loop.execute(() -> appender.appendResolved(loop, ABORT, offsets, results::add));

        device.stall();
        append(PRODUCER);
        tasks.runForMs(DiskThresholds.STALL_MS + 2_000);

        assertThat(results).containsExactly(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void reportsNothingForAnAbandonedMarker() {
        device.stall();
        var results = new ArrayList<ErrorCode>();
        var abandon = new AtomicReference<Runnable>(() -> {});
        append(PRODUCER + 1);
        tasks.runForMs(100);
        loop.execute(
                () -> abandon.set(appender.appendResolved(loop, ABORT, partition, results::add)));
        tasks.runForMs(100);

        loop.execute(requireNonNull(abandon.get()));
        tasks.runForMs(DiskThresholds.STALL_MS + 2_000);
        device.resume();
        tasks.runForMs(5_000);

        assertThat(results).isEmpty();
    }

    @Test
    void unexpectedExceptionFailsTheMarkerWithARetriableError() {
        var results = new ArrayList<ErrorCode>();
        var brokenClock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        throw new IllegalStateException("planted");
                    }

                    @Override
                    public long nanoTime() {
                        return 0;
                    }
                };
        var broken =
                new MarkerAppender(
                        (_, _, _, _) -> new PartitionLookup.Found(partition),
                        groups,
                        TransactionGate.OPEN,
                        brokenClock);

        loop.execute(() -> broken.append(loop, ABORT, partition.topicPartition(), results::add));
        tasks.runDue();

        assertThat(results).containsExactly(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void acknowledgesMarkerOfALocalProducerWithoutWritingToAMirror() {
        partition.applyMirror(MIRROR, 0);

        assertThat(append(PRODUCER)).containsExactly(ErrorCode.NONE);
        assertThat(append(TopicMirror.PRODUCER_ID_MIN)).containsExactly(ErrorCode.POLICY_VIOLATION);
        assertThat(partition.log().logEndOffset()).isZero();
    }

    @Test
    void followerOfAMirrorAcknowledgesNoMarker() {
        partition.applyMirror(MIRROR, 0);
        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(BROKER, 2)));

        assertThat(append(PRODUCER)).singleElement().isNotEqualTo(ErrorCode.NONE);
    }

    @Test
    void writesMarkerToAClosingMirror() {
        partition.applyMirror(MIRROR.closing(), 0);

        assertThat(append(TopicMirror.PRODUCER_ID_MIN)).containsExactly(ErrorCode.NONE);
        assertThat(partition.log().logEndOffset()).isOne();
    }

    private List<ErrorCode> append(long producerId) {
        var results = new ArrayList<ErrorCode>();
        var end = new TransactionEnd(producerId, (short) 0, new EndTxnMarker(false, 0), 1);
        loop.execute(() -> appender.append(loop, end, partition.topicPartition(), results::add));
        tasks.runDue();
        return results;
    }
}
