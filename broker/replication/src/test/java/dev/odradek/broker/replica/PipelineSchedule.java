package dev.odradek.broker.replica;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Replicates three partitions between distant brokers, so that responses are always in flight.
/// Meanwhile leaders change, brokers learn of that late, logs diverge, connections drop, records
/// arrive damaged, and throttles come and go. [FetchTraffic] has further invariants.
final class PipelineSchedule {
    /// A leader commits only what every ISR member has appended.
    static final NamedInvariant COMMITTED_IS_ACKNOWLEDGED =
            NamedInvariant.of("CommittedIsAcknowledged");

    /// Below their high watermarks, all replicas have the same batch at every offset.
    static final NamedInvariant COMMITTED_BATCHES_AGREE =
            NamedInvariant.of("CommittedBatchesAgree");

    /// Once the faults end, every replica gets all records, without further appends.
    static final NamedInvariant STREAMS_RESUME = NamedInvariant.of("StreamsResume");

    /// A follower that keeps up stays in the ISR, although it is never at the log end.
    static final NamedInvariant STEADY_FOLLOWER_IN_SYNC = NamedInvariant.of("SteadyFollowerInSync");

    /// With pipelining, steady records are committed in little more than a round trip.
    static final NamedInvariant COMMITS_IN_ONE_ROUND_TRIP =
            NamedInvariant.of("CommitsInOneRoundTrip");

    private static final int STEPS = 400;
    private static final int PARTITIONS = 3;
    private static final int LAG_MS = 1_000;
    private static final long AMPLE_BYTES = 150_000;

    private final SplittableRandom random;
    private final ReplicaCluster cluster;
    private final Map<Place, String> committed = new HashMap<>();
    private final Map<Partition, Long> checkedOffsets = new HashMap<>();
    private int records;

    private record Place(int partition, long offset) {}

    PipelineSchedule(long seed) throws IOException {
        random = new SplittableRandom(seed);
        boolean isUniform = random.nextBoolean();
        cluster =
                new ReplicaCluster(
                        seed,
                        _ -> RemoteTier.NONE,
                        _ ->
                                isUniform
                                        ? new ReplicaNode.Fetching(
                                                random.nextInt(1_000, 3_000), AMPLE_BYTES, LAG_MS)
                                        : new ReplicaNode.Fetching(
                                                random.nextInt(100, 1_000),
                                                List.of(0L, 300L, AMPLE_BYTES)
                                                        .get(random.nextInt(3)),
                                                LAG_MS));
        cluster.delayMs = random.nextInt(1, 31);
        for (ReplicaNode node : cluster.nodes.values()) {
            node.config =
                    LogConfig.defaults()
                            .with(
                                    SegmentConfig.DEFAULTS.withSegmentBytes(
                                            random.nextInt(8_000, 50_000)));
            if (random.nextInt(3) == 0) {
                // Responses then wait for flushes, and are appended together.
                node.config = node.config.with(new FlushConfig(1, Long.MAX_VALUE));
            }
        }
    }

    void run() throws IOException {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            cluster.create(partition, 1, 1, 2, 3);
        }
        cluster.throttle("leader.replication.throttled.replicas", "*");
        cluster.throttle(
                "follower.replication.throttled.replicas", random.nextBoolean() ? "*" : "");
        for (int i = 0; i < STEPS; i++) {
            step();
            cluster.tasks.runForMs(random.nextLong(cluster.delayMs + 1));
            check();
        }
        heal();
        if (cluster.nodes.values().stream()
                .allMatch(node -> node.fetching.partitionBytesMax() >= 1_000)) {
            checkSteadyState();
        }
        check();
    }

    private void step() {
        int partition = random.nextInt(PARTITIONS);
        ReplicaNode node = cluster.node(random.nextInt(1, 4));
        switch (random.nextInt(40)) {
            case 0, 1, 2 -> {
                List<Integer> isr = cluster.registration(partition).isr();
                cluster.elect(
                        partition,
                        isr.get(random.nextInt(isr.size())),
                        isr.toArray(Integer[]::new));
            }
            case 3, 4 ->
                    node.metadataDelayMs =
                            random.nextBoolean() ? 0 : random.nextLong(6 * cluster.delayMs);
            case 5 -> cluster.disconnect(node.id);
            case 6 -> {
                cluster.unreachable.clear();
                if (random.nextInt(4) == 0) {
                    cluster.unreachable.add(node.id);
                }
            }
            case 7, 8 -> cluster.corruption = this::damageOnce;
            case 9 -> {
                node.leaderBytesPerSecond = drawRate();
                node.followerBytesPerSecond = drawRate();
            }
            case 10 -> cluster.holdsResponsesMs = random.nextLong(4 * cluster.delayMs);
            default -> append(partition);
        }
    }

    private long drawRate() {
        return random.nextBoolean() ? Long.MAX_VALUE : random.nextLong(1_000, 20_000);
    }

    /// Makes the follower reject a response, or append only a part of it.
    private void damageOnce(ByteBuf sent) {
        cluster.corruption = _ -> {};
        int last = sent.writerIndex() - 1;
        if (random.nextBoolean()) {
            sent.setByte(last, ~sent.getByte(last));
        } else {
            sent.writerIndex(last);
        }
    }

    /// Appends on every broker that considers itself the leader. The others reject the records.
    private void append(int partition) {
        for (ReplicaNode node : cluster.nodes.values()) {
            for (int i = random.nextInt(1, 4); i > 0; i--) {
                var _ =
                        node.partition(partition)
                                .append(
                                        TestLogs.batch("record" + records++),
                                        AppendOrigin.CLIENT,
                                        false);
            }
        }
    }

    private void heal() {
        cluster.unreachable.clear();
        cluster.corruption = _ -> {};
        cluster.holdsResponsesMs = 0;
        for (ReplicaNode node : cluster.nodes.values()) {
            node.metadataDelayMs = 0;
            node.leaderBytesPerSecond = Long.MAX_VALUE;
            node.followerBytesPerSecond = Long.MAX_VALUE;
        }
        cluster.tasks.runForMs(LAG_MS);
        ViolationException.check(
                cluster.tasks.runUntil(
                        () -> IntStream.range(0, PARTITIONS).allMatch(this::isReplicated), 120_000),
                STREAMS_RESUME,
                "a replica stays behind");
    }

    private boolean isReplicated(int partition) {
        PartitionRegistration now = cluster.registration(partition);
        return now.isr().size() == 3
                && cluster.isCommittedEverywhere(
                        partition, cluster.logEndOffset(now.leader(), partition));
    }

    private void checkSteadyState() {
        // A follower that has all records may still be backing off.
        cluster.tasks.runForMs(2 * LAG_MS);
        int epoch = cluster.registration(0).partitionEpoch();
        SteadyWriter.write(cluster, 0, 2, 2 * LAG_MS);
        List<Long> latencies = SteadyWriter.write(cluster, 0, 2, LAG_MS);
        ViolationException.check(
                cluster.registration(0).partitionEpoch() == epoch,
                STEADY_FOLLOWER_IN_SYNC,
                "the ISR has changed");
        long roundTripMs = 2 * cluster.delayMs;
        ViolationException.check(
                latencies.getLast() <= 1.2 * roundTripMs + 1,
                COMMITS_IN_ONE_ROUND_TRIP,
                "a commit took %d ms at a round trip of %d ms",
                latencies.getLast(),
                roundTripMs);
    }

    private void check() throws IOException {
        cluster.traffic.check();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (ReplicaNode node : cluster.nodes.values()) {
                checkBatches(node, partition);
                long highWatermark = cluster.highWatermark(node.id, partition);
                for (int member : cluster.registration(partition).isr()) {
                    ViolationException.check(
                            cluster.logEndOffset(member, partition) >= highWatermark,
                            COMMITTED_IS_ACKNOWLEDGED,
                            "broker %d lacks offset %d of partition %d, which %d has committed",
                            member,
                            highWatermark - 1,
                            partition,
                            node.id);
                }
            }
        }
    }

    /// Compares the batches that a replica has committed since the last call. Each has one record.
    private void checkBatches(ReplicaNode node, int partition) throws IOException {
        Partition replica = node.partition(partition);
        PartitionLog log = replica.log();
        for (long offset = checkedOffsets.getOrDefault(replica, 0L);
                offset < log.highWatermark();
                offset++) {
            var slice = (LogSlice) log.read(offset, 1, ReadBound.HIGH_WATERMARK, true);
            ByteBuf bytes = Unpooled.buffer();
            slice.readInto(bytes);
            slice.release();
            String batch = ByteBufUtil.hexDump(bytes);
            ViolationException.check(
                    batch.equals(
                            committed.computeIfAbsent(new Place(partition, offset), _ -> batch)),
                    COMMITTED_BATCHES_AGREE,
                    "broker %d differs at offset %d of partition %d",
                    node.id,
                    offset,
                    partition);
        }
        checkedOffsets.put(replica, log.highWatermark());
    }
}
