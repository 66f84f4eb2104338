package dev.odradek.broker.simulation.node;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.FaultSwarm;
import dev.odradek.sim.SimDevice;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimVolume;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The machines of a `SimCluster`. Some join late, and some never return.
public final class Fleet implements FaultSwarm.Nodes {
    private final ClusterPlan plan;
    private final List<ClusterNode> all;
    private final List<ClusterNode> present = new ArrayList<>();
    private final ClusterState cluster = new ClusterState(present);
    private final Set<Integer> lost = new TreeSet<>();
    private final List<SimProcess> vanished = new ArrayList<>();
    private final List<Directory> broken = new ArrayList<>();

    /// One log directory of a broker.
    public record Directory(ClusterNode node, Path path) {
        public SimVolume volume() {
            return node.machine.disk().volume(path);
        }

        public SimDevice device() {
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
    public Fleet(ClusterPlan plan, List<ClusterNode> all) {
        this.plan = plan;
        this.all = List.copyOf(all);
    }

    /// Returns the view of the nodes that have joined and are not lost.
    public ClusterState cluster() {
        return cluster;
    }

    public List<ClusterNode> all() {
        return all;
    }

    public ClusterNode node(int id) {
        return all.get(id - 1);
    }

    public List<ClusterNode> presentBrokers() {
        return present.stream().filter(node -> plan.isBroker(node.id)).toList();
    }

    public List<ClusterNode> spares() {
        return all.stream().filter(node -> !present.contains(node) && !isLost(node.id)).toList();
    }

    public List<Directory> directories() {
        return plan.brokerIds().stream().flatMap(id -> directories(id).stream()).toList();
    }

    public List<Directory> directories(int brokerId) {
        return node(brokerId).logDirs().stream()
                .map(path -> new Directory(node(brokerId), path))
                .toList();
    }

    public void join(ClusterNode node) {
        present.add(node);
        node.start();
    }

    public boolean isLost(int id) {
        return lost.contains(id);
    }

    /// Whether a replica is on a machine that never returns, or in a broken directory.
    public boolean isLost(PartitionRegistration partition, int brokerId) {
        Uuid directory = partition.directory(brokerId);
        return isLost(brokerId)
                || broken.stream()
                        .anyMatch(each ->
                                each.node().id == brokerId
                                        && (each.id().equals(directory)
                                                || DirectoryId.LOST.equals(directory)
                                                || isReplaced(brokerId, directory)));
    }

    /// A broker cannot read the ID of a broken directory, so it cannot tell that such a replica is
    /// not there.
    private boolean isReplaced(int brokerId, @Nullable Uuid directory) {
        return directory != null
                && DirectoryId.isMissing(
                        directory, directories(brokerId).stream().map(Directory::id).toList());
    }

    /// Whether a majority of the voters runs without these machines. No runbook recovers a lost one
    /// safely.
    public boolean keepsQuorumWithout(List<ClusterNode> victims) {
        List<ClusterNode> voters = present.stream().filter(node -> plan.isVoter(node.id)).toList();
        long left =
                voters.stream()
                        .filter(node ->
                                !victims.contains(node)
                                        && node.isServing()
                                        && node.image().provenance().offset() > 0)
                        .count();
        return victims.stream().noneMatch(voters::contains) || 2 * left > plan.controllers();
    }

    /// Brings back the broken directories of a broker, which uses them from its next start.
    public void repairDirectories(ClusterNode node) {
        List<Directory> repaired =
                broken.stream().filter(each -> each.node().equals(node)).toList();
        repaired.forEach(each -> each.volume().repair());
        broken.removeAll(repaired);
    }

    public boolean hasBrokenDirectory(ClusterNode node) {
        return broken.stream().anyMatch(each -> each.node().equals(node));
    }

    /// Whether a process was listening until its machine was lost, and so never refused a
    /// connection.
    public boolean hasVanished(SimProcess process) {
        return vanished.contains(process);
    }

    public void lose(ClusterNode node) {
        if (!node.hasStoppedListening(node.machine.process())) {
            vanished.add(node.machine.process());
        }

        present.remove(node);
        lost.add(node.id);
        node.retire();
    }

    public void breakDown(Directory directory) {

        broken.add(directory);
        directory.volume().breakDown();
    }

    /// Restarts the brokers that have given up a directory or a log although it works, for example
    /// because it was full.
    ///
    /// @return whether there was none
    public boolean recoverDirectories() {
        List<ClusterNode> impaired =
                presentBrokers().stream()
                        .filter(node -> hasGivenUpDirectory(node) || hasUnfinishedTruncation(node))
                        .toList();
        impaired.stream().filter(ClusterNode::isServing).forEach(ClusterNode::restart);
        return impaired.isEmpty();
    }

    /// Checks that all nodes serve, and that all replicas that still exist are in sync.
    public void checkRecovered() {
        ViolationException.check(
                recoverDirectories() && cluster.isServing(),
                Timeline.PROGRESS,
                "a directory is offline, or these nodes do not serve: %s",
                present.stream().filter(node -> !node.isServing()).toList());
        Replicas.of(cluster.image())
                .forEach((name, partition) -> {
                    List<Integer> missing = Replicas.without(partition.replicas(), partition.isr());
                    ViolationException.check(
                            partition.hasLeader()
                                    && missing.stream().allMatch(id -> isLost(partition, id))
                                    && !(partition.isReassigning() && missing.isEmpty()),
                            Timeline.PROGRESS,
                            "%s is not replicated to all live brokers: %s",
                            name,
                            partition);
                });
    }

    private static boolean hasUnfinishedTruncation(ClusterNode node) {
        return Exemption.DISK_FILLED_IN_TRUNCATION.appliesIf(
                node.partitions().stream()
                        .anyMatch(each ->
                                each.log().failure() instanceof String failure
                                        && failure.matches("(full )?truncation.*No space left.*")));
    }

    private boolean hasGivenUpDirectory(ClusterNode node) {
        BrokerRegistration broker = cluster.image().broker(node.id);
        return broker != null
                && directories(node.id).stream()
                        .anyMatch(each ->
                                !broken.contains(each) && !broker.hasOnlineDirectory(each.id()));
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

    @Override
    public List<Path> directories(SimMachine machine) {
        return all.stream()
                .filter(node -> node.machine.equals(machine))
                .findFirst()
                .orElseThrow()
                .directories();
    }
}
