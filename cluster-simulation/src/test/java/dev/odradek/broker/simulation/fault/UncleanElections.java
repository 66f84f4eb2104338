package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.SimMachine;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Enables unclean leader elections and provokes them, which random faults rarely do. It keeps the
/// followers of a partition down while the leader commits further records, and then starts them in
/// place of the leader.
public final class UncleanElections implements Workload {
    private static final long DOWN_MS_MIN = 1_500;
    private static final long DOWN_MS_MAX = 3_500;
    private static final long GAP_MS_MAX = 2_000;

    private final SimCluster cluster;
    private final Topics topics;
    private final SplittableRandom random;

    public static Factory plan(ClusterSetup setup) {
        setup.topicConfigs.put("unclean.leader.election.enable", "true");
        setup.topicConfigs.put("min.insync.replicas", "1");
        setup.settings.put("unclean.leader.election.interval.ms", "300");
        // With fewer replicas than the internal topics, those stay available meanwhile.
        setup.settings.put(
                "default.replication.factor",
                Integer.toString(Math.min(2, setup.layout.replicas())));
        return UncleanElections::new;
    }

    private UncleanElections(SimCluster cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
        this.random = cluster.newRandom();
    }

    @Override
    public void begin() {
        cluster.scheduleUnlessHealed(
                random.nextLong(cluster.setup.scaledMs(GAP_MS_MAX)), this::killFollowers);
    }

    private void killFollowers() {
        List<PartitionRegistration> candidates =
                Replicas.of(cluster.state.image()).entrySet().stream()
                        .filter(each -> topics.partitions().contains(each.getKey()))
                        .map(Map.Entry::getValue)
                        .filter(each -> each.isr().size() > 1 && each.hasLeader())
                        .toList();
        if (candidates.isEmpty()) {
            begin();
            return;
        }
        PartitionRegistration partition = candidates.get(random.nextInt(candidates.size()));
        List<Integer> leader = List.of(partition.leader());
        keepDown(Replicas.without(partition.isr(), leader), () -> keepDown(leader, this::begin));
    }

    private void keepDown(List<Integer> brokerIds, Runnable next) {
        cluster.note("unclean election: KILL " + brokerIds);
        List<SimMachine> machines = brokerIds.stream().map(id -> cluster.node(id).machine).toList();
        machines.forEach(SimMachine::kill);
        cluster.scheduleUnlessHealed(
                random.nextLong(DOWN_MS_MIN, DOWN_MS_MAX),
                () -> {
                    machines.stream()
                            .filter(each -> !each.isRunning())
                            .forEach(cluster.fleet::start);
                    next.run();
                });
    }
}
