package dev.odradek.broker.simulation.workload.recovery;

import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.cluster.RecoveryEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.fault.DamagedSegment;
import dev.odradek.broker.simulation.fault.LogDamage;
import dev.odradek.broker.simulation.invariant.Exposure;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// An operator who follows the runbooks in `docs/operating`, on the healed cluster and in half of
/// the runs also during the faults. Each remedy needs the cause that its runbook names, so that it
/// cannot hide a cluster that should have recovered by itself.
final class Runbooks {
    private static final long ROUND_MS = 1_000;
    private static final int OFFLINE_ROUNDS = 12;
    private static final int REASSIGNMENT_ROUNDS = 8;
    private static final String UNCLEAN = "unclean.leader.election.enable";

    private final SimCluster cluster;
    private final ClusterAdmin admin;
    private final LogDamage damage;
    private final Map<TopicPartition, Integer> offlineRounds = new TreeMap<>();
    private final Map<DamagedSegment, Integer> damagedRounds = new HashMap<>();
    // The replicas of the partitions from which a damaged one is being removed.
    private final Map<TopicPartition, List<Integer>> formerReplicas = new TreeMap<>();
    private final Set<String> restartingEmpty = new TreeSet<>();

    Runbooks(SimCluster cluster, ClusterAdmin admin, LogDamage damage) {
        this.cluster = cluster;
        this.admin = admin;
        this.damage = damage;
    }

    /// Inspects the cluster now, and then regularly.
    void follow() {
        boolean _ = cluster.fleet.recoverDirectories();
        ClusterImage image = cluster.state.image();
        Map<TopicPartition, PartitionRegistration> partitions = Replicas.of(image);
        partitions.forEach((name, partition) -> {
            if (!needsOperator(image, partition)) {
                offlineRounds.remove(name);
            } else if (offlineRounds.merge(name, 1, Integer::sum) > OFFLINE_ROUNDS) {
                recoverLeader(image, name, partition);
            }
        });
        offlineRounds.keySet().retainAll(partitions.keySet());
        forbidUncleanElections();
        unregisterLostBrokers(image, partitions.values());
        List<DamagedSegment> segments = damage.segments();
        for (DamagedSegment segment : segments) {
            if (segment.node.isServing()
                    && !segment.node.awaitsMaintenance()
                    && partitions.get(segment.partition)
                            instanceof PartitionRegistration partition) {
                replace(segment, partition);
            }
        }
        if (segments.isEmpty()) {
            formerReplicas.forEach(
                    (name, replicas) -> admin.reassign(name.topic(), name.partition(), replicas));
            formerReplicas.clear();
        }
        cluster.operator.schedule(ROUND_MS, this::follow);
    }

    boolean isDone() {
        return damage.segments().isEmpty() && formerReplicas.isEmpty() && restartingEmpty.isEmpty();
    }

    /// Whether `docs/reference/elections.md` lets the election wait for a log that no longer
    /// exists.
    private boolean needsOperator(ClusterImage image, PartitionRegistration partition) {
        List<Integer> awaited = partition.elr().isEmpty() ? partition.replicas() : partition.elr();
        return !partition.hasLeader()
                && awaited.stream().anyMatch(id -> isGone(image, partition, id));
    }

    private boolean isGone(ClusterImage image, PartitionRegistration partition, int id) {
        return cluster.fleet.isLost(partition, id)
                || (cluster.node(id).diskReplacements() > 0
                        && !Replicas.isOnline(image, partition, id));
    }

    /// "Recover a partition without a leader"
    private void recoverLeader(
            ClusterImage image, TopicPartition name, PartitionRegistration partition) {
        if (partition.replicas().stream().anyMatch(id -> !isGone(image, partition, id))) {
            cluster.events.count(RecoveryEvent.UNCLEAN_ELECTION_REQUESTED);

            admin.electUncleanly(name);
        } else if (partition.replicas().stream()
                .anyMatch(id -> !cluster.fleet.isLost(partition, id))) {
            cluster.events.count(RecoveryEvent.EMPTY_RESTART_ALLOWED);
            restartingEmpty.add(name.topic());
            admin.alter(name.topic(), Map.of(UNCLEAN, "true"));
        } else {
            cluster.fleet.presentBrokers().stream()
                    .filter(node -> !partition.replicas().contains(node.id))
                    .findFirst()
                    .ifPresentOrElse(
                            node ->
                                    admin.reassign(
                                            name.topic(), name.partition(), List.of(node.id)),
                            () ->
                                    cluster.fleet
                                            .presentBrokers()
                                            .forEach(cluster.fleet::repairDirectories));
        }
    }

    private void forbidUncleanElections() {
        for (String topic : List.copyOf(restartingEmpty)) {
            if (Replicas.of(cluster.state.image()).entrySet().stream()
                    .allMatch(each ->
                            each.getValue().hasLeader() || !each.getKey().topic().equals(topic))) {
                restartingEmpty.remove(topic);
                admin.alter(topic, Map.of(UNCLEAN, "false"));
            }
        }
    }

    /// "Remove a broker"
    private void unregisterLostBrokers(
            ClusterImage image, Collection<PartitionRegistration> partitions) {
        for (BrokerRegistration broker : image.brokers().values()) {
            if (cluster.fleet.isLost(broker.id())
                    && broker.fenced()
                    && partitions.stream()
                            .noneMatch(each -> each.replicas().contains(broker.id()))) {
                cluster.events.count(RecoveryEvent.BROKER_UNREGISTERED);
                admin.unregister(broker.id());
            }
        }
    }

    private boolean hasWrongEpochs(DamagedSegment segment) {
        return segment.node.partitions().stream()
                .filter(replica -> replica.topicPartition().equals(segment.partition))
                .anyMatch(replica -> cluster.durability.awaitsReplacement(replica.log()));
    }

    /// "Replace a damaged replica"
    private void replace(DamagedSegment segment, PartitionRegistration partition) {
        ClusterNode node = segment.node;
        Exposure exposure = cluster.durability.of(segment.partition).orElseThrow().exposure;
        if (ScrubWorkload.findsAllDamage(cluster.setup)
                && segment.hasSpaceForCopy()
                && !segment.hasLostGaps()
                && !hasWrongEpochs(segment)
                && !cluster.durability.of(segment.partition).orElseThrow().isCompacted()
                && partition.isr().stream()
                        .anyMatch(id ->
                                !exposure.isImpaired(id)
                                        && !segment.isDeletedOnlyOn(cluster.node(id)))) {
            // The broker repairs it.
            return;
        }
        int round = damagedRounds.merge(segment, 1, Integer::sum);
        if (round > REASSIGNMENT_ROUNDS) {
            node.beforeStart(disk -> {
                if (segment.remains()) {
                    cluster.note("restoring " + segment);
                    cluster.events.count(RecoveryEvent.SEGMENT_RESTORED);
                    segment.restore(disk);
                }
                return disk.fileSystemFlush(node.metadataLogDir()).flush();
            });
            node.restart();
        } else if (round == REASSIGNMENT_ROUNDS / 2
                && !partition.isReassigning()
                && partition.isr().stream().anyMatch(id -> !exposure.isImpaired(id))) {
            cluster.events.count(RecoveryEvent.DAMAGED_REPLICA_REASSIGNED);
            formerReplicas.putIfAbsent(segment.partition, partition.replicas());
            admin.reassign(
                    segment.partition.topic(),
                    segment.partition.partition(),
                    Replicas.without(partition.replicas(), List.of(node.id)));
        }
    }
}
