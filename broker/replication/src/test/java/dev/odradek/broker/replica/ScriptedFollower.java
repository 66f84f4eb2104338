package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.fetch.PipelineTags.Receipt;
import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.ReplicaContext;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDevice;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Broker 2 with a fetcher that follows a [ScriptedLeader]. Closing it checks that no file is still
/// leased.
final class ScriptedFollower implements AutoCloseable {
    static final int SESSION = 7;
    static final List<Integer> REPLICAS = List.of(1, 2);
    static final FetcherSettings SETTINGS = ReplicaNode.Fetching.DEFAULTS.settings(2);

    /// The first backoff after a failure.
    static final long BACKOFF_MS = 20;

    private static final Path DATA = Path.of("/data");

    final SimClock clock = new SimClock();
    private final Random random = new Random(1);
    final SimTasks tasks = new SimTasks(clock, random);
    private final SimMachine machine =
            new SimMachine(
                    tasks, new SimNetwork(tasks, random), "node", random, MetadataOrder.JOURNALLED);
    final SimDisk disk = machine.disk();
    final SimDevice device = machine.device(DATA);
    private final SimProcess process = machine.start();
    private final HandleCache handles = new HandleCache(disk.mount(), 100);
    private final LogDirectories logs =
            LogDirectories.open(
                    clock,
                    process,
                    handles,
                    random,
                    LogDirectorySettings.defaults(List.of(DATA), null, -1),
                    _ -> LogConfig.defaults());

    final ScriptedLeader leader = new ScriptedLeader(process.loop("loop"));
    final PartnerDeadlines deadlines = new PartnerDeadlines(clock);
    final ReplicationThrottle throttle = new ReplicationThrottle(clock, () -> Long.MAX_VALUE);

    /// So small that any record that waits for the disk overdraws it.
    final PipelineBudget budget = new PipelineBudget(1);

    ReplicaFetcher fetcher = newFetcher(null);
    RemoteTier remote = RemoteTier.NONE;
    private long sentBytes;

    ReplicaFetcher newFetcher(@Nullable FetchPacer pacer) {
        var meters = new FetcherMeters("test", new PeerAddress("broker", 1), clock);
        return new ReplicaFetcher(
                new LeaderLink(1, leader, () -> 102, meters, deadlines),
                new FetchWindow(clock, budget),
                throttle,
                pacer,
                SETTINGS,
                RemoteStarts.newFailureLog());
    }

    /// Creates a partition that broker 1 leads in epoch 0, with one batch for each record.
    Partition create(int index, int records) {
        PartitionLog log =
                logs.create(new TopicPartition(TOPIC, index), TOPIC_ID, LogConfig.defaults());
        for (int offset = 0; offset < records; offset++) {
            log.appendAsFollower(batch(offset, 0));
        }
        var context =
                new ReplicaContext(
                        2,
                        clock,
                        StandaloneBroker.NO_PEERS,
                        (_, _) -> {},
                        () -> Long.MAX_VALUE,
                        StandaloneBroker.noDelays(clock),
                        new BrokerMeters(clock),
                        remote);
        var partition = new Partition(context, log);
        beginEpoch(partition, 0);
        return partition;
    }

    static void beginEpoch(Partition partition, int epoch) {
        partition.apply(TestLogs.registration(1, epoch, REPLICAS, REPLICAS));
    }

    FollowedPartition follow(Partition partition) {
        var followed = new FollowedPartition(partition, partition.leadership().epoch());
        fetcher.add(List.of(followed));
        tasks.runDue();
        return followed;
    }

    static ByteBuf batch(long offset, int epoch) {
        return TestLogs.batch("a")
                .setLong(BatchLayout.BASE_OFFSET_AT, offset)
                .setInt(BatchLayout.LEADER_EPOCH_AT, epoch);
    }

    static PartitionData records(ByteBuf batches) {
        return new PartitionData().records(new BufferedRecords(batches));
    }

    static PartitionData record(long offset) {
        return records(batch(offset, 0));
    }

    static PartitionData error(ErrorCode error) {
        return new PartitionData().errorCode(error.code());
    }

    /// Returns the report that epoch 0 of partition 0 ends at `endOffset`.
    static PartitionData diverged(long endOffset) {
        var data = new PartitionData();
        data.divergingEpoch().epoch(0).endOffset(endOffset);
        return data;
    }

    /// Responds to the oldest fetch without a session, so that the next one lists all partitions.
    void respond(PartitionData... data) {
        leader.respond(0, TOPIC_ID, data);
        tasks.runDue();
    }

    void respondInSession(PartitionData... data) {
        leader.respond(SESSION, TOPIC_ID, data);
        tasks.runDue();
    }

    void respondInPipeline(PartitionData... data) {
        sentBytes +=
                Stream.of(data)
                        .mapToLong(each -> BufferedRecords.bufferOf(each.records()).readableBytes())
                        .sum();
        var response = new FetchResponse().sessionId(SESSION);
        new Receipt(0, 0, sentBytes).addTo(response);
        leader.respond(response, TOPIC_ID, data);
        tasks.runDue();
    }

    void complete(PeerOutcome<?> outcome) {
        leader.complete(outcome);
        tasks.runDue();
    }

    /// Waits for a request, and returns how long that took.
    long awaitRequestMs() {
        long startMs = clock.monotonicMs();
        assertThat(tasks.runUntil(() -> leader.waiting() > 0, 5_000))
                .as("sends a request")
                .isTrue();
        tasks.runDue();
        return clock.monotonicMs() - startMs;
    }

    /// Returns the first partition of the oldest fetch.
    FetchRequest.FetchPartition requested() {
        return leader.oldest().topics().getFirst().partitions().getFirst();
    }

    @Override
    public void close() {
        device.resume();
        tasks.runDue();
        logs.abandon();
        handles.close();
        List<Path> open = disk.openFiles();
        tasks.endBlockedTasks();
        assertThat(open).isEmpty();
    }
}
