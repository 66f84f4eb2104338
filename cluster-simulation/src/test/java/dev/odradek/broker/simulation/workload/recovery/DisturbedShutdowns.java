package dev.odradek.broker.simulation.workload.recovery;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.SplittableRandom;

/// Shuts leaders down while they receive `acks=1` records, and removes one of their followers at
/// about the same time, which begins a new leader epoch during the handover.
final class DisturbedShutdowns {
    private static final long GAP_MS_MAX = 3_000;
    private static final long SHUTDOWN_DELAY_MS_MAX = 10;
    private static final int BURST_RECORDS = 30;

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
        producer.burst(name, BURST_RECORDS);
        topics.admin.reassign(name.topic(), name.partition(), List.of(leader.id, kept));
        cluster.scheduleUnlessHealed(
                random.nextLong(SHUTDOWN_DELAY_MS_MAX),
                () -> {
                    if (leader.isServing()) {
                        cluster.note(leader + " shuts down during a reassignment of " + name);
                        leader.restart();
                    }
                });
    }
}
