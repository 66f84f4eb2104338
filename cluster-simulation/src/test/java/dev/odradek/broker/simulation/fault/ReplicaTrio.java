package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The three replicas of a partition, in the roles that they had when a directed fault began.
record ReplicaTrio(
        SimCluster cluster,
        Topics topics,
        TopicPartition partition,
        ClusterNode leader,
        ClusterNode follower,
        ClusterNode straggler) {
    private static final int REPLICAS = 3;
    private static final long RETRY_MS = 50;

    /// Calls `then` once a partition has three running replicas in its ISR.
    static void await(SimCluster cluster, Topics topics, Consumer<ReplicaTrio> then) {
        for (TopicPartition name : topics.partitions()) {
            if (registration(cluster, name) instanceof PartitionRegistration now
                    && now.hasLeader()
                    && now.isr().size() == REPLICAS
                    && now.isr().stream().map(cluster::node).allMatch(Outage::canBegin)) {
                List<Integer> followers = Replicas.without(now.isr(), List.of(now.leader()));
                then.accept(
                        new ReplicaTrio(
                                cluster,
                                topics,
                                name,
                                cluster.node(now.leader()),
                                cluster.node(followers.getFirst()),
                                cluster.node(followers.getLast())));
                return;
            }
        }
        cluster.scheduleUnlessHealed(RETRY_MS, () -> await(cluster, topics, then));
    }

    private static @Nullable PartitionRegistration registration(
            SimCluster cluster, TopicPartition name) {
        return cluster.durability.image().topics().partition(name.topic(), name.partition());
    }

    /// Runs a step once the partition's newest registration matches.
    void when(Predicate<PartitionRegistration> condition, Runnable step) {
        cluster.when(
                () ->
                        registration(cluster, partition) instanceof PartitionRegistration now
                                && condition.test(now),
                step);
    }

    /// Writes a record, and runs a step once more records are committed than now.
    void commitMore(Runnable step) {
        long before = committed();
        topics.write(partition, 1);
        cluster.when(() -> committed() > before, step);
    }

    /// Like [#commitMore], but twice, so that the followers' high watermarks have advanced too.
    void commitEverywhere(Runnable step) {
        commitMore(() -> commitMore(step));
    }

    private long committed() {
        return cluster.durability.of(partition).map(each -> each.lineage.committed()).orElse(0L);
    }

    /// Makes a broker the leader as soon as it is in the ISR, and then runs a step.
    void elect(ClusterNode broker, Runnable step) {
        when(
                now -> broker.isServing() && now.isr().contains(broker.id),
                () -> {
                    if (registration(cluster, partition) instanceof PartitionRegistration now) {
                        List<Integer> replicas = new ArrayList<>(now.replicas());
                        Collections.swap(replicas, 0, replicas.indexOf(broker.id));
                        topics.admin.forceLeader(partition, replicas);
                    }
                    when(later -> later.leader() == broker.id, step);
                });
    }
}
