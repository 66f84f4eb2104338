package dev.odradek.broker.simulation;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.FaultSwarm;
import dev.odradek.sim.SimDevice;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The machines of a [BalancerWorld]. Some join late, and some never return.
final class Fleet implements FaultSwarm.Nodes {
    private final BalancerPlan plan;
    private final List<ClusterNode> all;
    private final List<ClusterNode> present = new ArrayList<>();
    private final ClusterState cluster = new ClusterState(present);
    private final Set<Integer> lost = new TreeSet<>();

    /// One log directory of a broker.
    record Directory(ClusterNode node, Path path) {
        SimVolume volume() {
            return node.machine.disk().volume(path);
        }

        SimDevice device() {
            return node.machine.device(path);
        }

        /// Returns the ID that the directory was formatted with.
        Uuid id() {
            return node.directoryId(path);
        }

        @Override
        public String toString() {
            return path + " of " + node;
        }
    }

    /// @param all the nodes, ordered by their IDs from 1
    Fleet(BalancerPlan plan, List<ClusterNode> all) {
        this.plan = plan;
        this.all = List.copyOf(all);
    }

    /// Formats all nodes, and starts those that are not spares.
    void begin() {
        directories().forEach(Directory::volume);
        all.forEach(node -> node.format((short) 0, false, false));
        all.stream().filter(node -> !plan.isSpare(node.id)).forEach(this::join);
    }

    /// Returns the view of the nodes that have joined and are not lost.
    ClusterState cluster() {
        return cluster;
    }

    List<ClusterNode> all() {
        return all;
    }

    ClusterNode node(int id) {
        return all.get(id - 1);
    }

    List<ClusterNode> presentBrokers() {
        return present.stream().filter(node -> plan.isBroker(node.id)).toList();
    }

    List<ClusterNode> spares() {
        return all.stream().filter(node -> !present.contains(node) && !isLost(node.id)).toList();
    }

    List<Directory> directories() {
        return plan.cluster().brokerIds().stream().flatMap(id -> directories(id).stream()).toList();
    }

    List<Directory> directories(int brokerId) {
        return plan.logDirPaths().stream()
                .map(path -> new Directory(node(brokerId), path))
                .toList();
    }

    void join(ClusterNode node) {
        present.add(node);
        node.start();
    }

    boolean isLost(int id) {
        return lost.contains(id);
    }

    /// Whether a replica is on a machine that never returns, or in a broken directory.
    boolean isLost(PartitionRegistration partition, int brokerId) {
        return isLost(brokerId)
                || directories(brokerId).stream()
                        .anyMatch(each ->
                                each.volume().isBroken()
                                        && each.id().equals(partition.directory(brokerId)));
    }

    /// Whether the replicas on these brokers can vanish without a loss of committed records or of
    /// the quorum.
    boolean canLose(List<ClusterNode> victims) {
        List<Integer> ids = victims.stream().map(node -> node.id).toList();
        long voters = Stream.concat(lost.stream(), ids.stream()).filter(plan::isVoter).count();
        return 2 * voters < plan.cluster().controllers() && areCopiedElsewhere(ids);
    }

    boolean areCopiedElsewhere(List<Integer> brokerIds) {
        return cluster.isServing()
                && toleratesCrashes()
                && cluster.partitions()
                        .allMatch(partition ->
                                partition.isr().size() >= plan.cluster().minIsr()
                                        && !brokerIds.containsAll(partition.isr()));
    }

    void lose(ClusterNode node) {
        cancelCrashes();
        present.remove(node);
        lost.add(node.id);
        node.machine.cutPower();
    }

    void breakDown(Directory directory) {
        cancelCrashes();
        directory.volume().breakDown();
    }

    /// Restarts the brokers that have given up a directory although it works, for example because
    /// it was full.
    ///
    /// @return whether there was none
    boolean recoverDirectories() {
        List<ClusterNode> impaired =
                presentBrokers().stream().filter(this::hasGivenUpDirectory).toList();
        impaired.stream().filter(ClusterNode::isServing).forEach(ClusterNode::restart);
        return impaired.isEmpty();
    }

    private boolean hasGivenUpDirectory(ClusterNode node) {
        BrokerRegistration broker = cluster.image().broker(node.id);
        return broker != null
                && directories(node.id).stream()
                        .anyMatch(each ->
                                !each.volume().isBroken() && !broker.hasOnlineDirectory(each.id()));
    }

    private void cancelCrashes() {
        for (ClusterNode node : all) {
            node.machine.disk().cancelCrash();
            node.machine.disk().cancelFailures();
        }
    }

    /// A partition elects no replica that has crashed while another one is in its ISR or ELR, and
    /// would wait forever for a lost one.
    @Override
    public boolean toleratesCrashes() {
        return cluster.partitions()
                .noneMatch(partition ->
                        Stream.concat(partition.isr().stream(), partition.elr().stream())
                                .anyMatch(id -> isLost(partition, id)));
    }

    @Override
    public void start(SimMachine machine) {
        if (present.stream().anyMatch(node -> node.machine.equals(machine))) {
            cluster.start(machine);
        }
    }

    @Override
    public void shutDown(SimMachine machine) {
        cluster.shutDown(machine);
    }
}
