package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.metadata.DirectoryId;
import org.jspecify.annotations.Nullable;

/// Replaces the replicas of dead brokers and failed log directories, in partitions with the fewest
/// in-sync replicas first. Only the remote log metadata comes before them.
///
/// A broker does not recreate a replica while one of its directories is offline, because the data
/// may still be there. Such a replica is therefore rebuilt on another broker. If the disk has been
/// replaced, the broker recreates the replica as soon as it has started, and nothing has to move.
///
/// A stuck move is redirected only if it delays a rebuild. A redirection discards the partial copy,
/// and the cause is usually a setting that the operator must fix anyway.
final class RebuildGoal {
    private final Draft draft;
    private final Projection cluster;
    private final PartitionTable partitions;

    RebuildGoal(Draft draft) {
        this.draft = draft;
        cluster = draft.cluster;
        partitions = draft.partitions;
    }

    void plan() {
        Redirection.plan(draft, Goal.REBUILD, this::objection);
        int[] damaged =
                cluster.impaired.stream()
                        .filter(partition -> !draft.rules.isPlanned(partition))
                        .filter(partition ->
                                cluster.hasReplica(partition, broker -> isLost(partition, broker)))
                        .toArray();
        // Large replicas are placed first, while there is still room for them.
        int[] bySize = PartitionTable.descending(damaged, partitions::bytes);
        for (int partition : PartitionTable.descending(bySize, this::urgency)) {
            var lost =
                    cluster.replicas(partition).stream()
                            .filter(broker -> isLost(partition, broker))
                            .toList();
            var copies = draft.evacuate(Goal.REBUILD, partition, lost, copies(partition) == 1);
            if (!copies.isEmpty()) {
                draft.schedule.reassign(Goal.REBUILD, partition, copies, reason(lost.getFirst()));
            }
        }
    }

    private @Nullable String objection(int partition, ProjectedBroker target) {
        if (isLost(partition, target)) {
            return reason(target);
        }
        return cluster.isReplaceable(partition, target) && holdsUpRebuild(partition)
                ? "Broker " + target.id + " copies nothing, and the partition has lost a replica."
                : null;
    }

    /// Whether the running reassignment keeps a lost replica, or replaces one that a better target
    /// could take.
    private boolean holdsUpRebuild(int partition) {
        return cluster.hasReplica(partition, broker -> isLost(partition, broker))
                || partitions.registration(partition).removingReplicas().stream()
                        .map(cluster::broker)
                        .anyMatch(source ->
                                isLost(partition, source) && hasBetterTarget(partition, source));
    }

    private boolean hasBetterTarget(int partition, ProjectedBroker source) {
        return cluster.brokers.stream()
                .anyMatch(target ->
                        !target.isSuspect
                                && draft.rules.check(Goal.REBUILD, partition, source, target)
                                        == null);
    }

    private double urgency(int partition) {
        String topic = partitions.topicName(partitions.topicOf(partition));
        return (Move.isPrerequisite(Goal.REBUILD, topic) ? 1 : 0) + 1.0 / (1 + copies(partition));
    }

    private int copies(int partition) {
        return partitions.registration(partition).isr().size();
    }

    private boolean isLost(int partition, ProjectedBroker broker) {
        if (broker.isGone || !cluster.isInOfflineDirectory(partition, broker)) {
            return broker.isDead;
        }
        boolean isWithdrawn =
                DirectoryId.LOST.equals(partitions.registration(partition).directory(broker.id));
        return isWithdrawn ? broker.isLossFinal : !broker.isStarting;
    }

    private static String reason(ProjectedBroker broker) {
        if (!broker.isDead) {
            return "A log directory of broker " + broker.id + " has failed.";
        }
        return "Broker "
                + broker.id
                + (broker.isDraining
                        ? " is down and is being drained."
                        : " has been down for longer than odradek.balancer.dead.ms.");
    }
}
