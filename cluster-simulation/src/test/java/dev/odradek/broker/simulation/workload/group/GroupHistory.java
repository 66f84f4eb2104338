package dev.odradek.broker.simulation.workload.group;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tracks the partitions that the members of a group own and the offsets that they commit and
/// fetch, and checks the group invariants.
public final class GroupHistory {
    public static final NamedInvariant ONE_OWNER = NamedInvariant.of("OneOwnerPerPartition");
    public static final NamedInvariant OFFSETS_KEPT = NamedInvariant.of("CommittedOffsetsKept");
    public static final NamedInvariant GROUPS_SETTLE = NamedInvariant.of("GroupsSettle");

    private final String groupId;
    private final List<GroupMember> members = new ArrayList<>();
    private final Map<TopicPartition, Long> committed = new TreeMap<>();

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

    /// Returns the highest offset whose commit was acknowledged, or 0 if there is none.
    long committed(TopicPartition partition) {
        return committed.getOrDefault(partition, 0L);
    }

    /// Records an acknowledged commit.
    ///
    /// @param before the committed offset when the request was sent
    void acknowledged(GroupMember by, TopicPartition partition, long offset, long before) {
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
    void fetched(GroupMember by, TopicPartition partition, long offset, long before) {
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
