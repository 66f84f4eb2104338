package dev.odradek.groups.consumer;

import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Member operations common to both protocols: updating metadata, reconciling with the target
/// assignment, and leaving.
final class Members {
    private final ConsumerGroupStore store;
    private final ConsumerGroupSettings settings;
    private final TargetAssignments assignments;
    private final RegexSubscriptions regexes;
    private final Migration migration;
    private final Supplier<TopicsView> topics;
    private final Runnable onRebalance;

    Members(
            ConsumerGroupStore store,
            ConsumerGroupSettings settings,
            TargetAssignments assignments,
            RegexSubscriptions regexes,
            Migration migration,
            Supplier<TopicsView> topics,
            Runnable onRebalance) {
        this.store = store;
        this.settings = settings;
        this.assignments = assignments;
        this.regexes = regexes;
        this.migration = migration;
        this.topics = topics;
        this.onRebalance = onRebalance;
    }

    /// Replaces a static member that rejoins under a new member ID. The new member inherits the old
    /// one's assignment immediately.
    ConsumerMember replace(
            ConsumerGroup group, ConsumerMember old, String newMemberId, CoordinatorResult result) {
        String groupId = group.groupId();
        Map<Uuid, Set<Integer>> target = group.target(old.memberId());
        CurrentAssignment current = old.current();
        var member =
                new ConsumerMember(
                        newMemberId,
                        old.profile(),
                        new CurrentAssignment(
                                0, 0, current.state(), current.assigned(), current.revoking()));
        // Keep the old member's timers. They have no effect once that member is removed, but are
        // needed again if these records fail to commit.
        store.write(ConsumerRecords.memberTombstones(groupId, old.memberId()), result);
        store.write(ConsumerRecords.profile(groupId, member), result);
        store.write(
                ConsumerRecords.target(groupId, newMemberId, target == null ? Map.of() : target),
                result);
        store.write(ConsumerRecords.current(groupId, member), result);
        return member;
    }

    /// Marks a static member as having left temporarily. It keeps its assignment.
    void leaveTemporarily(ConsumerGroup group, ConsumerMember member, CoordinatorResult result) {
        CurrentAssignment current = member.current();
        var assigned = new HashMap<>(current.assigned());
        assigned.replaceAll((_, _) -> 0);
        store.write(
                ConsumerRecords.current(
                        group.groupId(),
                        member.with(
                                new CurrentAssignment(
                                        MemberEpochs.LEAVING_TEMPORARILY,
                                        current.previousEpoch(),
                                        current.state(),
                                        assigned,
                                        Map.of()))),
                result);
    }

    /// Applies the metadata that a new or existing member reports.
    ///
    /// @return whether the member's subscription changed
    boolean update(
            ConsumerGroup group,
            ConsumerMember before,
            MemberProfile profile,
            ClientContext client,
            TopicsView view,
            CoordinatorResult result) {
        MemberProfile known = before.profile();
        boolean assignorPreferenceChanged =
                !Objects.equals(profile.serverAssignor(), known.serverAssignor());
        String preferred = assignorPreferenceChanged ? assignments.assignor(group).name() : null;
        if (!profile.equals(known)) {
            store.write(ConsumerRecords.profile(group.groupId(), before.with(profile)), result);
        }
        boolean assignorChanged =
                assignorPreferenceChanged && !assignments.assignor(group).name().equals(preferred);
        boolean topicsChanged = !profile.topics().equals(known.topics());
        boolean regexChanged = !Objects.equals(profile.regex(), known.regex());
        regexes.refresh(group, client, view, result);
        if (regexChanged) {
            regexes.deleteUnused(group, result);
        }
        // A new regular expression has no effect until it is resolved.
        boolean isResolved =
                profile.hasRegex()
                        ? group.regexes().containsKey(profile.regex())
                        : known.hasRegex();
        boolean isDue = topicsChanged || assignorChanged || (regexChanged && isResolved);
        boolean needsCheck = isDue || !group.isChecked(view.contentVersion());
        if (needsCheck && assignments.maybeBumpEpoch(group, isDue, view, result)) {
            onRebalance.run();
        }
        return topicsChanged || regexChanged;
    }

    /// Updates the group epoch and the target assignment of a group in which only classic members
    /// send heartbeats. In other groups, ConsumerGroupHeartbeat requests trigger these updates.
    void assignForClassicMembers(ConsumerGroup group, CoordinatorResult result) {
        TopicsView view = topics.get();
        boolean isChecked = group.isChecked(view.contentVersion());
        boolean isAssigned = group.epochs().assignment() >= group.epochs().group();
        if ((isChecked && isAssigned)
                || group.members().stream().anyMatch(Members::sendsConsumerHeartbeats)) {
            return;
        }
        if (!isChecked && assignments.maybeBumpEpoch(group, false, view, result)) {
            onRebalance.run();
        }
        assignments.assign(group, view, result);
    }

    private static boolean sendsConsumerHeartbeats(ConsumerMember member) {
        return !member.usesClassicProtocol() && member.epoch() != MemberEpochs.LEAVING_TEMPORARILY;
    }

    /// Moves a member one step toward the target assignment.
    ///
    /// @param owned the partitions that the member reports as owned, or null if not reported
    /// @return the updated member
    ConsumerMember reconcile(
            ConsumerGroup group,
            ConsumerMember member,
            boolean subscriptionChanged,
            @Nullable Set<PartitionId> owned,
            TopicsView view,
            CoordinatorResult result) {
        if (!subscriptionChanged && member.current().isReconciledTo(group.epochs().assignment())) {
            return member;
        }
        CurrentAssignment next =
                new Reconciliation(group, member, view, owned).next(subscriptionChanged);
        if (next.equals(member.current())) {
            return member;
        }
        ConsumerMember updated = member.with(next);
        store.write(ConsumerRecords.current(group.groupId(), updated), result);
        MemberTimers.awaitRevocation(group, updated, result);
        return updated;
    }

    /// Removes members that left or timed out. Their partitions are reassigned to the remaining
    /// members.
    void remove(ConsumerGroup group, Set<ConsumerMember> leaving, CoordinatorResult result) {
        if (leaving.isEmpty()) {
            return;
        }
        String groupId = group.groupId();
        TopicsView view = topics.get();
        restartTimersOnFailure(groupId, result);
        Set<String> leavingIds =
                leaving.stream().map(ConsumerMember::memberId).collect(Collectors.toSet());
        List<ConsumerMember> staying =
                group.members().stream()
                        .filter(member -> !leavingIds.contains(member.memberId()))
                        .toList();
        if (migration.isDowngradeDue(staying)) {
            migration.downgrade(group, staying, true, view, result);
            return;
        }
        for (ConsumerMember member : leaving) {
            store.write(ConsumerRecords.memberTombstones(groupId, member.memberId()), result);
            MemberTimers.cancel(group, member.memberId(), result);
        }
        regexes.deleteUnused(group, result);
        var _ = assignments.maybeBumpEpoch(group, true, view, result);
        if (group.isEmpty()) {
            // Write a timestamp of 0, so that the next member to join does not wait for the
            // assignment interval.
            store.write(
                    ConsumerRecords.assignmentEpoch(groupId, group.epochs().group(), 0), result);
        }
    }

    /// Restarts the members' timers if the records of the current operation fail to commit. Needed
    /// because the operation cancels timers, which a rollback does not restore.
    void restartTimersOnFailure(String groupId, CoordinatorResult result) {
        result.whenCommitted((error, next) -> {
            if (error != ErrorCode.NONE) {
                startTimers(groupId, next);
            }
        });
    }

    /// Starts the session and revocation timers of all members, for example after the shard is
    /// loaded.
    void startTimers(String groupId, CoordinatorResult result) {
        ConsumerGroup group = store.get(groupId);
        if (group != null) {
            for (ConsumerMember member : group.members()) {
                MemberTimers.awaitHeartbeat(
                        group, member.memberId(), settings.sessionTimeoutMs(group, member), result);
                MemberTimers.awaitRevocation(group, member, result);
            }
        }
    }
}
