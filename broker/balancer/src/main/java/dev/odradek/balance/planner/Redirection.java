package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.metadata.PartitionRegistration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Changes running reassignments whose new replica cannot be completed where it is. No other code
/// changes a running reassignment, whether an operator or the balancer started it (`OperatorWins`).
final class Redirection {
    /// Explains why a broker is unfit for a partition's new replica.
    interface Objection {
        /// Returns a sentence, or null if the broker is fit.
        @Nullable String to(int partition, ProjectedBroker broker);
    }

    private Redirection() {}

    /// Sends each new replica that is not in sync yet and meets the `objection` to another broker.
    /// If there is none, the replica that it was to replace stays. A reassignment that raises the
    /// replication factor replaces none, so it is left to the operator with an obstacle.
    static void plan(Draft draft, Goal goal, Objection objection) {
        draft.cluster.impaired.stream()
                .filter(partition -> draft.partitions.registration(partition).isReassigning())
                .filter(partition -> !draft.rules.isPlanned(partition))
                .forEach(partition -> redirect(draft, goal, partition, objection));
    }

    private static void redirect(Draft draft, Goal goal, int partition, Objection objection) {
        Projection cluster = draft.cluster;
        PartitionRegistration registration = draft.partitions.registration(partition);
        if (!registration.hasLeader()) {
            for (int id : registration.removingReplicas()) {
                if (objection.to(partition, cluster.broker(id)) != null) {
                    draft.obstacles.block(goal, id, partition, Hindrance.OFFLINE);
                }
            }
            return;
        }
        for (ProjectedBroker unfit : cluster.replicas(partition)) {
            boolean isNew =
                    registration.addingReplicas().contains(unfit.id)
                            && !cluster.isInSync(partition, unfit);
            String reason = isNew ? objection.to(partition, unfit) : null;
            if (reason != null && redirect(draft, goal, partition, unfit, reason)) {
                return;
            }
        }
    }

    private static boolean redirect(
            Draft draft, Goal goal, int partition, ProjectedBroker unfit, String reason) {
        Projection cluster = draft.cluster;
        // The racks must be kept relative to the replica that is leaving, so it is put back first.
        ProjectedBroker source = leaving(draft, partition, unfit).orElse(unfit);
        if (source.id != unfit.id) {
            cluster.replace(partition, unfit, source);
        }
        var choice = draft.placement.choose(goal, partition, source, true);
        ProjectedBroker target = choice.target();
        // Two suspects would pass a stuck copy back and forth.
        if (target != null && !(target.isSuspect && cluster.isReplaceable(partition, unfit))) {
            var copies = List.of(cluster.replace(partition, source, target));
            draft.schedule.reassign(
                    goal,
                    partition,
                    copies,
                    reason + " Its new replica goes to broker " + target.id + " instead.");
        } else if (source.id != unfit.id) {
            draft.schedule.reassign(
                    goal, partition, List.of(), reason + " Its new replica is abandoned.");
        } else {
            draft.obstacles.block(goal, unfit.id, partition, choice.hindrance());
        }
        return draft.rules.isPlanned(partition);
    }

    /// Returns a replica that the reassignment removes, from the rack of `unfit` if possible.
    private static Optional<ProjectedBroker> leaving(
            Draft draft, int partition, ProjectedBroker unfit) {
        PartitionRegistration registration = draft.partitions.registration(partition);
        return registration.removingReplicas().stream()
                .filter(id -> !registration.addingReplicas().contains(id))
                .map(draft.cluster::broker)
                .min(Comparator.comparing(broker -> broker.rack != unfit.rack));
    }
}
