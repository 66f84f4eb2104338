package dev.odradek.broker.simulation.workload.group;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the partitions that the members of a group own and the offsets that they commit and
/// fetch, and checks the group invariants.
public final class GroupHistory {
    public static final NamedInvariant ONE_OWNER = NamedInvariant.of("OneOwnerPerPartition");
    public static final NamedInvariant OFFSETS_KEPT = NamedInvariant.of("CommittedOffsetsKept");
    public static final NamedInvariant GROUPS_SETTLE = NamedInvariant.of("GroupsSettle");
    static final NamedInvariant ONLY_COMMITS_FETCHED = NamedInvariant.of("OnlyCommitsFetched");
    public static final NamedInvariant NO_NEEDLESS_REMOVAL = NamedInvariant.of("NoNeedlessRemoval");

    private final String groupId;
    private final List<GroupMember> members = new ArrayList<>();
    private final Map<TopicPartition, Long> committed = new TreeMap<>();
    private final Set<Map.Entry<TopicPartition, Long>> requested = new HashSet<>();
    private @Nullable String needlessRemoval;

    GroupHistory(String groupId) {
        this.groupId = groupId;
    }

    String groupId() {
        return groupId;
    }

    void add(GroupMember member) {
        members.add(member);
    }

    /// Records that a partition was assigned to a member. Another member may still own it only if
    /// the coordinator could have removed one of the two by now.
    void assigned(GroupMember owner, TopicPartition partition) {
        for (GroupMember other : members) {
            ViolationException.check(
                    other.equals(owner)
                            || !other.holds(partition)
                            || Exemption.MEMBER_MAY_HAVE_EXPIRED.appliesIf(
                                    !other.isCertainlyMember() || !owner.isCertainlyMember()),
                    ONE_OWNER,
                    "%s is owned by %s and assigned to %s",
                    partition,
                    other,
                    owner);
        }
    }

    /// Records that the newest coordinator does not know a member, although neither its session nor
    /// its rebalance timeout can have passed. [#checkRemovals] reports it, so that a bug is
    /// reported by its effect on partitions and offsets if it has one.
    void removedEarly(Object member, long nowMs) {
        if (needlessRemoval == null) {
            needlessRemoval = "%s is unknown at %d ms".formatted(member, nowMs);
        }
    }

    void checkRemovals() {
        ViolationException.check(
                needlessRemoval == null,
                NO_NEEDLESS_REMOVAL,
                "%s, before a timeout of %s can have passed",
                needlessRemoval,
                groupId);
    }

    /// Records a permitted loss in the coordinator's log. Only later commits must be kept.
    void onLoss() {
        if (Exemption.COMMITTED_OFFSETS_LOST.appliesIf(!committed.isEmpty())) {
            committed.clear();
        }
    }

    /// Records that a commit is about to be sent.
    void committing(TopicPartition partition, long offset) {
        requested.add(Map.entry(partition, offset));
    }

    /// Returns the highest offset whose commit was acknowledged, or 0 if there is none.
    long committed(TopicPartition partition) {
        return committed.getOrDefault(partition, 0L);
    }

    /// Records an acknowledged commit.
    ///
    /// @param before the committed offset when the request was sent
    void acknowledged(Object by, TopicPartition partition, long offset, long before) {
        ViolationException.check(
                offset >= before,
                OFFSETS_KEPT,
                "%s committed offset %d for %s, below the earlier commit %d",
                by,
                offset,
                partition,
                before);
        committed.merge(partition, offset, Math::max);
    }

    /// Records the committed offset that a member fetched.
    ///
    /// @param before the committed offset when the request was sent
    void fetched(Object by, TopicPartition partition, long offset, long before) {
        ViolationException.check(
                offset == 0 || requested.contains(Map.entry(partition, offset)),
                ONLY_COMMITS_FETCHED,
                "%s fetched offset %d for %s, which no member has committed",
                by,
                offset,
                partition);
        ViolationException.check(
                offset >= before,
                OFFSETS_KEPT,
                "%s fetched offset %d for %s, but %d was committed",
                by,
                offset,
                partition,
                before);
    }

    /// Whether each partition has exactly one owner that is consuming it.
    boolean isSettled(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .allMatch(partition ->
                        members.stream().filter(each -> each.isConsuming(partition)).count() == 1);
    }

    @Override
    public String toString() {
        return groupId + " " + members.stream().filter(each -> !each.isStopped()).toList();
    }
}
