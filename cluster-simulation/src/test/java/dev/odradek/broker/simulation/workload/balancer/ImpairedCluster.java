package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.IdempotentProducer;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// The steps and observations of an [ImpairmentWorkload]. Node 1 is the controller.
final class ImpairedCluster {
    static final List<Integer> BROKERS = Scenario.IMPAIRED_BROKERS;
    static final int VICTIM = 5;

    /// A topic with `min.insync.replicas=2` that no other workload uses.
    static final String TOPIC = "impaired";

    private static final long CHECK_MS = 250;

    private final SimCluster cluster;
    private final ClusterAdmin admin;
    private final IdempotentProducer producer;

    ImpairedCluster(SimCluster cluster, ClusterAdmin admin) {
        this.cluster = cluster;
        this.admin = admin;
        producer =
                new IdempotentProducer(
                        0,
                        cluster.newClient(),
                        new History(cluster.durability),
                        cluster.state::isNewestLeader);
    }

    /// Creates [#TOPIC], and commits records to each partition.
    void createTopic(int partitions, Integer... replicas) {
        admin.createTopic(
                TOPIC,
                Collections.nCopies(partitions, List.of(replicas)),
                Map.of("min.insync.replicas", "2"));
        cluster.timeline.await(() -> partitions().size() == partitions, "the topic is created");
        producer.begin();
        expectWrites(Timeline.PROGRESS, cluster.setup.timeoutMs);
    }

    /// Creates [#TOPIC] on the brokers that the controller chooses.
    void placeTopic(int partitions) {
        admin.createTopic(TOPIC, partitions);
        cluster.timeline.await(() -> partitions().size() == partitions, "the topic is created");
    }

    List<PartitionRegistration> partitions() {
        return cluster.state.image().topics().topic(TOPIC) instanceof TopicImage topic
                ? List.copyOf(topic.partitions().values())
                : List.of();
    }

    boolean all(Predicate<PartitionRegistration> condition) {
        return partitions().stream().allMatch(condition);
    }

    /// Cuts the victim off from the other brokers, but not from the controller or clients.
    void isolateVictim() {
        BROKERS.stream().filter(id -> id != VICTIM).forEach(id -> cluster.cut(VICTIM, id));
    }

    boolean victimHasFiles() {
        ClusterNode node = cluster.node(VICTIM);
        return node.logDirs().stream()
                .flatMap(directory -> node.machine.disk().peekNames(directory).stream())
                .anyMatch(name -> name.startsWith(TOPIC));
    }

    BalancerStatus status() {
        return Objects.requireNonNull(cluster.node(1).balancerStatus());
    }

    /// Whether an obstacle calls the operator to the victim.
    boolean isReported() {
        return status().obstacles().stream()
                .anyMatch(each -> each.needsOperator() && each.brokerId() == VICTIM);
    }

    /// Starts a write to each partition.
    void write() {
        for (int index = 0; index < partitions().size(); index++) {
            producer.write(new TopicPartition(TOPIC, index), 3);
        }
    }

    void expectWrites(NamedInvariant invariant, long withinMs) {
        write();
        expect(invariant, withinMs, "all partitions accept acks=all", producer::isDone);
    }

    /// Runs the cluster until the condition holds.
    void expect(NamedInvariant invariant, long withinMs, String goal, BooleanSupplier condition) {
        for (long waitedMs = 0; !condition.getAsBoolean(); waitedMs += CHECK_MS) {
            ViolationException.check(
                    waitedMs < withinMs,
                    invariant,
                    "expected within %d ms that %s, but found %s with the obstacles %s",
                    withinMs,
                    goal,
                    partitions(),
                    status().obstacles());
            cluster.timeline.runFor(CHECK_MS);
        }
    }
}
