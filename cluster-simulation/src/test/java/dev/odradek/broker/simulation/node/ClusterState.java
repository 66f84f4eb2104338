package dev.odradek.broker.simulation.node;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.FaultSwarm;
import dev.odradek.sim.SimMachine;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// A global view of all nodes in a cluster, through which faults also start and stop them.
public record ClusterState(List<ClusterNode> nodes) implements FaultSwarm.Nodes {
    public static final int NOT_LEADER = -1;

    @Override
    public void start(SimMachine machine) {
        node(machine).start();
    }

    @Override
    public void shutDown(SimMachine machine) {
        node(machine).restart();
    }

    private ClusterNode node(SimMachine machine) {
        return nodes.stream()
                .filter(node -> node.machine.equals(machine))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the newest metadata image of any node.
    public ClusterImage image() {
        return newestOf(ClusterNode::image);
    }

    private ClusterImage newestOf(Function<ClusterNode, ClusterImage> images) {
        return nodes.stream()
                .map(images)
                .max(Comparator.comparingLong(image -> image.provenance().offset()))
                .orElse(ClusterImage.EMPTY);
    }

    Stream<PartitionRegistration> partitions() {
        return image().topics().byId().values().stream()
                .flatMap(topic -> topic.partitions().values().stream());
    }

    public boolean isServing() {
        return nodes.stream().allMatch(ClusterNode::isServing);
    }

    /// Whether the controller knows that a log directory of this broker is offline.
    public boolean hasFailedDirectory(ClusterNode broker) {
        BrokerRegistration registration = image().broker(broker.id);
        return registration != null && registration.directories().size() < broker.logDirs().size();
    }

    /// Whether every partition has a leader and a full ISR.
    public boolean isInSync() {
        return partitions().allMatch(ClusterState::isInSync);
    }

    List<PartitionRegistration> notInSync() {
        return partitions().filter(partition -> !isInSync(partition)).toList();
    }

    private static boolean isInSync(PartitionRegistration partition) {
        return partition.hasLeader()
                && !partition.isReassigning()
                && partition.isr().size() == partition.replicas().size();
    }

    /// Describes the partitions that have an open transaction.
    public List<String> openTransactions() {
        return nodes.stream()
                .flatMap(node -> node.partitions().stream())
                .filter(Partition::isLeader)
                .map(Partition::log)
                .filter(log -> log.lastStableOffset() != log.highWatermark())
                .map(log ->
                        "%s is stable up to %d, with %s"
                                .formatted(log, log.lastStableOffset(), log.activeProducers()))
                .toList();
    }

    /// Returns the epoch in which a broker leads a partition, or [#NOT_LEADER].
    public int leaderEpoch(PeerAddress broker, TopicPartition partition) {
        return nodes.stream()
                .filter(node -> broker.host().equals(ClusterPlan.host(node.id)))
                .flatMap(node -> node.partitions().stream())
                .filter(each -> each.topicPartition().equals(partition))
                .map(each ->
                        each.leadership() instanceof Leading leading ? leading.epoch() : NOT_LEADER)
                .findFirst()
                .orElse(NOT_LEADER);
    }

    /// Whether a broker leads a partition in the newest epoch that any node knows, or knew when it
    /// stopped.
    public boolean isNewestLeader(PeerAddress broker, TopicPartition partition) {
        TopicImage topic = newestOf(ClusterNode::lastImage).topics().topic(partition.topic());
        PartitionRegistration newest =
                topic == null ? null : topic.partition(partition.partition());
        return newest != null && leaderEpoch(broker, partition) == newest.leaderEpoch();
    }

    /// Whether this broker is the most recently elected coordinator of a group.
    public boolean isNewestCoordinator(PeerAddress broker, String groupId) {
        return image().topics().topic(InternalTopics.GROUP_OFFSETS) instanceof TopicImage topic
                && isNewestLeader(
                        broker,
                        new TopicPartition(
                                topic.name(),
                                CoordinatorRuntime.partitionFor(
                                        groupId, topic.partitions().size())));
    }

    /// Returns a hash of the operations on all disks.
    public long diskHash() {
        long hash = 0;
        for (ClusterNode node : nodes) {
            hash = hash * 31 + node.machine.disk().traceHash();
        }
        return hash;
    }
}
