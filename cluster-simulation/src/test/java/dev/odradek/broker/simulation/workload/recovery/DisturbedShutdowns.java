package dev.odradek.broker.simulation.workload.recovery;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.LinkQuality;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Shuts leaders down while they receive `acks=1` records, and removes one of their followers at
/// about the same time, which begins a new leader epoch during the handover.
///
/// A short run has time for only one attempt per partition, so it also slows the leader's links.
final class DisturbedShutdowns {
    private static final long GAP_MS_MAX = 3_000;
    private static final long SHUTDOWN_DELAY_MS_MAX = 10;
    private static final int BURST_RECORDS = 30;
    private static final long LAG_MS_MIN = 15;
    private static final long LAG_MS_MAX = 60;
    private static final int VOTER_LAG_FACTOR = 3;
    private static final int LAGS_TO_REASSIGNMENT_MAX = 4;
    private static final int LAGS_OF_WRITING = 16;

    private final SimCluster cluster;
    private final Topics topics;
    private final LeaderOnlyProducer producer;
    private final SplittableRandom random;

    DisturbedShutdowns(SimCluster cluster, Topics topics, LeaderOnlyProducer producer) {
        this.cluster = cluster;
        this.topics = topics;
        this.producer = producer;
        this.random = cluster.newRandom();
    }

    void scheduleNext() {
        cluster.scheduleUnlessHealed(
                random.nextLong(cluster.setup.scaledMs(GAP_MS_MAX)),
                () -> {
                    for (TopicPartition name : topics.partitions()) {
                        var partition =
                                cluster.durability
                                        .image()
                                        .topics()
                                        .partition(name.topic(), name.partition());
                        if (partition != null
                                && partition.hasLeader()
                                && partition.isr().size() > 2) {
                            disturb(name, partition);
                            break;
                        }
                    }
                    scheduleNext();
                });
    }

    private void disturb(TopicPartition name, PartitionRegistration partition) {
        ClusterNode leader = cluster.node(partition.leader());
        int kept = partition.isr().stream().filter(id -> id != leader.id).findFirst().orElseThrow();
        Runnable reassign =
                () ->
                        topics.admin.reassign(
                                name.topic(), name.partition(), List.of(leader.id, kept));
        if (cluster.setup.isShortRun()) {
            long lagMs = random.nextLong(LAG_MS_MIN, LAG_MS_MAX);
            delayLinksFrom(leader, lagMs);
            for (long delayMs = 0; delayMs < LAGS_OF_WRITING * lagMs; delayMs += lagMs / 2) {
                cluster.scheduleUnlessHealed(delayMs, () -> producer.writeTo(leader.id, name));
            }
            cluster.scheduleUnlessHealed(
                    random.nextLong(LAGS_TO_REASSIGNMENT_MAX * lagMs), reassign);
        } else {
            producer.burst(name, BURST_RECORDS);
            reassign.run();
        }
        cluster.scheduleUnlessHealed(
                random.nextLong(SHUTDOWN_DELAY_MS_MAX),
                () -> {
                    if (leader.isServing()) {
                        cluster.note(leader + " shuts down during a reassignment of " + name);
                        leader.restart();
                    }
                });
    }

    /// Lets the followers lag, and the controller learn even later that the handover is ready.
    private void delayLinksFrom(ClusterNode leader, long lagMs) {
        for (ClusterNode other : cluster.state.nodes()) {
            if (!other.equals(leader)) {
                long delayMs =
                        cluster.setup.layout.isVoter(other.id) ? VOTER_LAG_FACTOR * lagMs : lagMs;
                cluster.network.quality(
                        leader.machine.host(),
                        other.machine.host(),
                        new LinkQuality(TimeUnit.MILLISECONDS.toNanos(delayMs), 0, 0, 0));
            }
        }
    }
}
