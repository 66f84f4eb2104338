package dev.odradek.broker.simulation.workload.recovery;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.RecoveryEvent;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.fault.LogDamage;
import dev.odradek.broker.simulation.fault.StorageFaults;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.sim.ViolationException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Destroys data with [StorageFaults], lets an operator follow the [Runbooks], and finally reads
/// every partition again from every replica.
public final class RecoveryWorkload implements Workload {
    private static final long CHECK_MS = 100;

    private final SimCluster cluster;
    private final Topics topics;
    private final StorageFaults faults;
    private final Runbooks runbooks;
    private final @Nullable LeaderOnlyProducer producer;
    private final boolean actsDuringFaults;
    private final boolean disturbsShutdowns;
    private final boolean hasRivalLeaders;
    private final boolean hasEarlyRivalry;
    private boolean hasLost;

    public RecoveryWorkload(SimCluster cluster, Topics topics, Scenario scenario) {
        LogDamage damage = LogDamage.of(cluster);
        this.cluster = cluster;
        this.topics = topics;

        this.faults = new StorageFaults(cluster, scenario, damage);
        this.runbooks = new Runbooks(cluster, topics.admin, damage);
        this.producer =
                scenario.has(Trait.ACKS_ONE) ? new LeaderOnlyProducer(cluster, topics) : null;
        this.disturbsShutdowns = scenario.has(Trait.DISTURBED_SHUTDOWNS);
        this.hasRivalLeaders = scenario.has(Trait.RIVAL_LEADERS);
        this.hasEarlyRivalry = hasRivalLeaders && scenario.has(Trait.EARLY_RIVALRY);
        this.actsDuringFaults = !scenario.has(Trait.CALM) && cluster.newRandom().nextBoolean();
        cluster.ledger
                .durability()
                .onLoss((partition, offset) -> {
                    hasLost = true;
                    cluster.note(partition + " has lost its records from offset " + offset);
                });
    }

    @Override
    public void prepare() {
        if (producer != null && hasEarlyRivalry) {
            topics.awaitReady();
            new RivalLeaders(cluster, topics, producer).runOnce();
        }
    }

    @Override
    public void begin() {
        faults.begin();
        if (producer != null) {
            producer.begin();
            if (disturbsShutdowns) {
                new DisturbedShutdowns(cluster, topics, producer).scheduleNext();
            }
            if (hasRivalLeaders) {
                new RivalLeaders(cluster, topics, producer).scheduleNext();
            }
        }
        if (actsDuringFaults) {
            runbooks.follow();
        }
    }

    @Override
    public void end() {
        if (producer != null) {
            producer.end();
        }
        if (!actsDuringFaults) {
            runbooks.follow();
        }
    }

    @Override
    public void checkRecovered() {
        ViolationException.check(
                runbooks.isDone(), Timeline.PROGRESS, "the runbooks have not repaired the cluster");
        ViolationException.check(
                producer == null || producer.isIdle(),
                Timeline.PROGRESS,
                "a request with acks=1 is still in flight");
        for (ClusterNode node : cluster.state.nodes()) {
            for (Partition each : node.partitions()) {
                ViolationException.check(
                        !topics.partitions().contains(each.topicPartition())
                                || each.log().highWatermark() == each.log().logEndOffset(),
                        Timeline.PROGRESS,
                        "%s on %s has uncommitted records",
                        each.log(),
                        node);
            }
        }
    }

    @Override
    public void check() {
        ClusterClient client = cluster.newClient();
        List<ReplicaRead> reads = new ArrayList<>();
        for (ClusterNode node : cluster.state.nodes()) {
            node.partitions().stream()
                    .sorted(Comparator.comparing(Partition::topicPartition))
                    .forEach(replica ->
                            reads.add(new ReplicaRead(node, replica, client, cluster.durability)));
        }
        cluster.timeline.awaitPassing(
                CHECK_MS,
                () ->
                        reads.forEach(read ->
                                ViolationException.check(
                                        read.isDone(),
                                        Timeline.PROGRESS,
                                        "the healed cluster does not serve %s",
                                        read)));
        reads.forEach(read -> read.check(topics.history));
        cluster.events.count(RecoveryEvent.REPLICA_READ_AGAIN, reads.size());
        cluster.events.count(RecoveryEvent.RUN_WITH_LOSS, hasLost ? 1 : 0);
    }
}
