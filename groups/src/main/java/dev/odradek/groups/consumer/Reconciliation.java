package dev.odradek.groups.consumer;

import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Computes one step of a member toward the target assignment. The member must revoke the
/// partitions that it loses before it moves to the new epoch, and never receives a partition that
/// another member still owns.
///
/// Source: KIP-848; Kafka 4.3.1 CurrentAssignmentBuilder.
final class Reconciliation {
    private final ConsumerGroup group;
    private final ConsumerMember member;
    private final TopicsView topics;
    private final @Nullable Set<PartitionId> owned;
    private final Set<Uuid> subscribed = new HashSet<>();

    /// @param owned the partitions that the member reports as owned, or null if not reported
    Reconciliation(
            ConsumerGroup group,
            ConsumerMember member,
            TopicsView topics,
            @Nullable Set<PartitionId> owned) {
        this.group = group;
        this.member = member;
        this.topics = topics;
        this.owned = owned;
    }

    /// @param subscriptionChanged whether the member may own partitions of topics that it no longer
    ///   subscribes to
    CurrentAssignment next(boolean subscriptionChanged) {
        for (String topic : group.topicsOf(member)) {
            Uuid id = topics.idOf(topic);
            if (!id.isZero()) {
                subscribed.add(id);
            }
        }
        CurrentAssignment current = member.current();
        boolean waits =
                switch (current.state()) {
                    case STABLE -> current.epoch() == group.epochs().assignment();
                    case UNREVOKED_PARTITIONS -> mayOwnAny(current.revoking());
                    case UNRELEASED_PARTITIONS, UNKNOWN -> false;
                };
        if (!waits) {
            return advance();
        }
        return subscriptionChanged ? withoutUnsubscribed() : current;
    }

    private CurrentAssignment advance() {
        CurrentAssignment current = member.current();
        int epoch = group.epochs().assignment();
        var assigned = new HashMap<PartitionId, Integer>();
        var revoking = new HashMap<>(current.assigned());
        boolean isComplete = true;
        for (PartitionId partition : targetPartitions()) {
            Integer since = revoking.remove(partition);
            if (since != null) {
                assigned.put(partition, since);
            } else if (group.isOwned(partition) && !current.revoking().containsKey(partition)) {
                isComplete = false;
            } else {
                assigned.put(partition, epoch);
            }
        }
        if (mayOwnAny(revoking)) {
            CoordinatorMoment.PARTITIONS_REVOKING.reach();
            assigned.keySet().retainAll(current.assigned().keySet());
            return new CurrentAssignment(
                    current.epoch(),
                    current.epoch(),
                    MemberState.UNREVOKED_PARTITIONS,
                    assigned,
                    revoking);
        }
        return new CurrentAssignment(
                epoch,
                current.epoch(),
                isComplete ? MemberState.STABLE : MemberState.UNRELEASED_PARTITIONS,
                assigned,
                Map.of());
    }

    /// Revokes only the partitions of unsubscribed topics and keeps the epoch.
    private CurrentAssignment withoutUnsubscribed() {
        CurrentAssignment current = member.current();
        var assigned = new TreeMap<>(current.assigned());
        assigned.keySet().removeIf(partition -> !subscribed.contains(partition.topicId()));
        // Treat a member without subscriptions as changed, so that its previous epoch is set to its
        // current epoch, as in the records that Kafka writes.
        boolean hasNoSubscription =
                group.topicsOf(member).isEmpty() && current.revoking().isEmpty();
        if (assigned.size() == current.assigned().size() && !hasNoSubscription) {
            return current;
        }
        var revoking = new TreeMap<>(current.assigned());
        revoking.keySet().removeAll(assigned.keySet());
        revoking.putAll(current.revoking());
        boolean mustRevoke = mayOwnAny(revoking);
        return new CurrentAssignment(
                current.epoch(),
                current.epoch(),
                mustRevoke ? MemberState.UNREVOKED_PARTITIONS : current.state(),
                assigned,
                mustRevoke ? revoking : current.revoking());
    }

    private Set<PartitionId> targetPartitions() {
        var targetPartitions = new HashSet<PartitionId>();
        Map<Uuid, Set<Integer>> target = group.target(member.memberId());
        if (target != null) {
            target.forEach((topicId, partitions) -> {
                if (subscribed.contains(topicId)) {
                    partitions.forEach(p -> targetPartitions.add(new PartitionId(topicId, p)));
                }
            });
        }
        return targetPartitions;
    }

    /// Returns whether the member may still own any of these partitions.
    private boolean mayOwnAny(Map<PartitionId, Integer> partitions) {
        if (partitions.isEmpty() || owned == null) {
            return !partitions.isEmpty();
        }
        for (PartitionId partition : owned) {
            if (partitions.containsKey(partition)) {
                return true;
            }
        }
        return false;
    }
}
