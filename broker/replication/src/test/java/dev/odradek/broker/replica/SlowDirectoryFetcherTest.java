package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.broker.fetch.PipelineTags.Receipt;
import dev.odradek.broker.fetch.PipelineTags.SentRange;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDevice;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Broker 2 follows broker 1 with two log directories, one of which becomes slow or stalls.
@SuppressWarnings("NullAway.Init") // initialized in open()
class SlowDirectoryFetcherTest {
    private static final List<Path> DIRECTORIES = List.of(Path.of("/fast"), Path.of("/slow"));
    private static final int FAST = 0;
    private static final int SLOW = 1;
    private static final int SESSION = 7;
    private static final List<Integer> REPLICAS = List.of(1, 2);

    private final SimClock clock = new SimClock();
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimTasks tasks = new SimTasks(clock, random);
    private final SimMachine machine =
            new SimMachine(
                    tasks, new SimNetwork(tasks, random), "node", random, MetadataOrder.JOURNALLED);
    private final SimDevice slowDevice = machine.device(DIRECTORIES.get(SLOW));
    private final List<Partition> partitions = new ArrayList<>();
    private LogDirectories logs;
    private ScriptedLeader leader;
    private ReplicaFetcher fetcher;

    @BeforeEach
    void open() throws IOException {
        SimProcess process = machine.start();
        Disk disk = machine.disk().mount();
        for (int i = 0; i < DIRECTORIES.size(); i++) {
            disk.createDirectories(DIRECTORIES.get(i));
            MetaProperties.of("cluster", 2, new Uuid(31, i)).write(disk, DIRECTORIES.get(i));
        }
        logs =
                LogDirectories.open(
                        clock,
                        process,
                        new HandleCache(disk, 1_000),
                        random,
                        LogDirectorySettings.defaults(DIRECTORIES, null, -1),
                        _ -> LogConfig.defaults());
        leader = new ScriptedLeader(process.loop("loop"));
        fetcher =
                leader.newFetcher(
                        clock, new ReplicationThrottle(clock, () -> Long.MAX_VALUE), () -> 102);
    }

    @AfterEach
    void endBlockedTasks() {
        tasks.endBlockedTasks();
    }

    /// Creates partitions 0, 1, and so on in the given directories.
    private void create(LogConfig config, int... directories) {
        for (int directory : directories) {
            var id = new TopicPartition("orders", partitions.size());
            partitions.add(
                    new Partition(
                            StandaloneBroker.context(2, clock),
                            logs.create(id, TOPIC_ID, config, new Uuid(31, directory))));
        }
    }

    private void follow(int epoch) {
        partitions.forEach(each -> each.apply(registration(1, epoch, REPLICAS, REPLICAS)));
        fetcher.add(partitions.stream().map(each -> new FollowedPartition(each, epoch)).toList());
        tasks.runDue();
    }

    private void establishSession(LogConfig config, int... directories) {
        create(config, directories);
        follow(0);
        respond();
    }

    private void respond(PartitionData... data) {
        leader.respond(SESSION, TOPIC_ID, data);
        tasks.runForMs(100);
    }

    private static PartitionData record(int partition, long offset) {
        ByteBuf batch = TestLogs.batch("a").setLong(BatchLayout.BASE_OFFSET_AT, offset);
        return new PartitionData().partitionIndex(partition).records(new BufferedRecords(batch));
    }

    @Test
    void keepsTheSessionUnchangedOnHealthyDisks() {
        establishSession(LogConfig.defaults(), FAST, SLOW, SLOW);

        respond(record(0, 0), record(1, 0));

        assertThat(leader.waiting()).isOne();
        assertThat(leader.offsets()).isEqualTo(Map.of(0, 1L, 1, 1L));
        assertThat(leader.forgotten()).isEmpty();
    }

    @Test
    void replicatesTheOtherDirectoryDuringAStall() {
        establishSession(LogConfig.defaults(), FAST, SLOW, SLOW);
        slowDevice.stall();
        PartitionData stalled = record(1, 0);

        respond(record(0, 0), stalled);
        assertThat(leader.offsets()).isEqualTo(Map.of(0, 1L));
        assertThat(leader.forgotten()).containsExactlyInAnyOrder(1, 2);
        assertThat(BufferedRecords.bufferOf(stalled.records()).refCnt()).isEqualTo(2);
        respond(record(0, 1));
        assertThat(leader.offsets()).isEqualTo(Map.of(0, 2L));

        slowDevice.resume();
        tasks.runForMs(100);
        respond();
        assertThat(leader.offsets()).isEqualTo(Map.of(1, 1L, 2, 0L));
        assertThat(BufferedRecords.bufferOf(stalled.records()).refCnt()).isOne();
    }

    @Test
    void fetchWithoutSessionReturnsSoonWhileADirectoryIsExcluded() {
        create(LogConfig.defaults(), FAST, SLOW);
        follow(0);
        leader.respond(0, TOPIC_ID);
        tasks.runForMs(100);
        int usualWaitMs = leader.maxWaitMs();
        slowDevice.stall();

        leader.respond(0, TOPIC_ID, record(1, 0));
        tasks.runForMs(100);

        assertThat(leader.offsets()).containsOnlyKeys(0);
        assertThat(leader.maxWaitMs()).isPositive().isLessThan(usualWaitMs / 10);
    }

    @Test
    void waitsWithoutChangingTheSessionIfNoOtherDirectoryIsFollowed() {
        establishSession(LogConfig.defaults(), SLOW, SLOW);
        slowDevice.stall();

        respond(record(0, 0));
        assertThat(leader.waiting()).isZero();

        slowDevice.resume();
        tasks.runForMs(100);
        assertThat(leader.offsets()).isEqualTo(Map.of(0, 1L));
        assertThat(leader.forgotten()).isEmpty();
    }

    /// Sends the record at `offset` of partition 0 in a pipelined session.
    private ByteBuf sendAhead(long offset) {
        PartitionData data = record(0, offset);
        new SentRange(offset, offset + 1).addTo(data);
        var response = new FetchResponse().sessionId(SESSION);
        new Receipt(0, 0, offset + 1).addTo(response);
        tasks.runForMs(10);
        leader.respond(response, TOPIC_ID, data);
        tasks.runForMs(100);
        return BufferedRecords.bufferOf(data.records());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pipelinedResponsesWaitForTheDiskAndAreReleased(boolean closesMeanwhile) {
        create(LogConfig.defaults(), SLOW);
        follow(0);
        sendAhead(0);
        sendAhead(1);
        slowDevice.stall();

        List<ByteBuf> held = List.of(sendAhead(2), sendAhead(3), sendAhead(4));
        assertThat(leader.waiting()).isZero();
        assertThat(held).allMatch(records -> records.refCnt() == 2);

        if (closesMeanwhile) {
            fetcher.close();
            tasks.runDue();
        }
        slowDevice.resume();
        tasks.runForMs(100);
        assertThat(held).allMatch(records -> records.refCnt() == 1);
        assertThat(partitions.getFirst().log().logEndOffset()).isEqualTo(closesMeanwhile ? 3 : 5);
    }

    @Test
    void addedReplicaReportsItsEndOnlyAfterAFlushThatDelaysNoOtherPartition() {
        establishSession(LogConfig.defaults(), SLOW, SLOW);
        Partition added = partitions.get(1);
        added.apply(
                new PartitionRegistration(
                        REPLICAS,
                        List.of(),
                        List.of(1),
                        List.of(1),
                        List.of(2),
                        1,
                        LeaderRecoveryState.RECOVERED,
                        0,
                        1,
                        List.of(),
                        List.of()));
        slowDevice.slowDown(0, 1_000);

        respond(record(1, 0).highWatermark(2));
        assertThat(leader.offsets()).isEqualTo(Map.of(1, 1L));

        respond(record(0, 0), record(1, 1).highWatermark(2));
        assertThat(leader.offsets()).isEqualTo(Map.of(0, 1L));

        tasks.runForMs(60_000);
        respond();
        assertThat(leader.offsets()).isEqualTo(Map.of(1, 2L));
        assertThat(added.log().recoveryPoint()).isEqualTo(2);
    }

    @Test
    void reportsUnflushedRecordsLaterThanThoseOfTheOtherDirectory() {
        establishSession(LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE)), FAST, SLOW);
        slowDevice.slowDown(0, 1_000);

        respond(record(0, 0), record(1, 0));
        assertThat(partitions.get(1).log().logEndOffset()).isOne();
        assertThat(leader.offsets()).isEqualTo(Map.of(0, 1L));

        tasks.runForMs(60_000);
        respond();
        assertThat(leader.offsets()).isEqualTo(Map.of(1, 1L));
    }

    @Test
    void fetchesInANewEpochOnlyAfterTheWriteOfTheOldOne() {
        establishSession(LogConfig.defaults(), FAST, SLOW);
        slowDevice.stall();
        respond(record(1, 0));

        follow(1);
        respond();
        assertThat(leader.forgotten()).contains(0);
        respond();
        assertThat(leader.offsets()).isEqualTo(Map.of(0, 0L));

        slowDevice.resume();
        tasks.runForMs(100);
        respond();
        // The directory is busy until its write has completed on the loop.
        assertThat(leader.offsets()).isEmpty();
        respond();
        assertThat(leader.offsets()).isEqualTo(Map.of(1, 1L));
    }

    @Test
    void truncatesInOneDirectoryWhileManyTruncationsStallInTheOther() {
        create(LogConfig.defaults(), FAST);
        for (int i = 0; i < 20; i++) {
            create(LogConfig.defaults(), SLOW);
        }
        var diverging = new ArrayList<PartitionData>();
        for (Partition partition : partitions.reversed()) {
            partition.log().appendAsLeader(TestLogs.batch("a"), 0, AppendOrigin.CLIENT);
            var data = new PartitionData().partitionIndex(partition.topicPartition().partition());
            data.divergingEpoch().epoch(0).endOffset(0);
            diverging.add(data);
        }
        follow(1);
        slowDevice.stall();

        respond(diverging.toArray(PartitionData[]::new));
        assertThat(leader.forgotten()).contains(0);
        respond();

        assertThat(leader.offsets()).isEqualTo(Map.of(0, 0L));
    }

    @Test
    void dropsAChangeThatHadNotBegunWhenAnotherFetcherTookOver() {
        create(LogConfig.defaults(), FAST);
        Partition partition = partitions.getFirst();
        partition.apply(registration(1, 0, REPLICAS, REPLICAS));
        var followed = new FollowedPartition(partition, 0);
        PartitionData data = record(0, 0);

        FollowedPartition successor = followed.renew();

        assertThat(followed.append(data, BufferedRecords.bufferOf(data.records()), null)).isNull();
        assertThat(successor.endOffset()).isZero();
    }

    /// An append that a stalled disk delays may end after its topic was deleted. A fetcher that
    /// waited for its flush would never fetch the directory's other partitions again.
    @Test
    void closedPartitionDoesNotWaitForFlush() {
        create(LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE)), SLOW);
        Partition deleted = partitions.getFirst();
        var _ = deleted.log().appendAsLeader(TestLogs.batch("a"), 0, AppendOrigin.CLIENT);
        deleted.close(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        var results = new ArrayList<ErrorCode>();
        assertThat(deleted.whenFlushed(1, results::add)).isTrue();

        assertThat(results).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
}
