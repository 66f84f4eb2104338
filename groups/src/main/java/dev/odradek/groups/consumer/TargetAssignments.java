package dev.odradek.groups.consumer;

import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.assignor.GroupSpec;
import dev.odradek.groups.assignor.MemberSpec;
import dev.odradek.groups.assignor.Racks;
import dev.odradek.groups.heartbeat.GroupEpochs;
import dev.odradek.groups.heartbeat.TopicHashCache;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Bumps a group's epoch when its members or topics change, and runs an assignor to compute the
/// target assignment.
final class TargetAssignments {
    private final ConsumerGroupStore store;
    private final ConsumerGroupSettings settings;
    private final TopicHashCache topicHashes = new TopicHashCache();

    TargetAssignments(ConsumerGroupStore store, ConsumerGroupSettings settings) {
        this.store = store;
        this.settings = settings;
    }

    /// Bumps the group epoch if the metadata of the subscribed topics changed.
    ///
    /// @param force whether to bump the epoch regardless of the topics
    /// @return whether the epoch was bumped
    boolean maybeBumpEpoch(
            ConsumerGroup group, boolean force, TopicsView topics, CoordinatorResult result) {
        long hash = topicHashes.of(group.topics(), topics);
        GroupEpochs epochs = group.epochs();
        boolean bumps = force || hash != epochs.metadataHash();
        if (bumps) {
            store.write(
                    ConsumerRecords.groupEpoch(group.groupId(), epochs.group() + 1, hash), result);
            if (group.hasPartitionMetadata()) {
                store.write(ConsumerRecords.partitionMetadataTombstone(group.groupId()), result);
            }
        }
        group.markChecked(topics.contentVersion(), hash);
        return bumps;
    }

    /// Computes the target assignment for the latest group epoch, unless the assignment interval
    /// has not yet elapsed.
    void assign(ConsumerGroup group, TopicsView topics, CoordinatorResult result) {
        GroupEpochs epochs = group.epochs();
        if (epochs.assignment() >= epochs.group() || !hasIntervalElapsed(group, result.nowMs())) {
            return;
        }
        var members = new HashMap<String, MemberSpec>();
        var idsByNames = new HashMap<Set<String>, Set<Uuid>>();
        for (ConsumerMember member : group.members()) {
            Set<Uuid> topicIds =
                    idsByNames.computeIfAbsent(
                            group.topicsOf(member), names -> existing(names, topics));
            Map<Uuid, Set<Integer>> before = group.target(member.memberId());
            members.put(
                    member.memberId(),
                    new MemberSpec(
                            member.instanceId(), topicIds, before == null ? Map.of() : before));
        }
        var assignments =
                assignor(group)
                        .assign(
                                new GroupSpec(
                                        members,
                                        isHomogeneous(group),
                                        topics::partitionCount,
                                        new GroupRacks(group, topics)));
        for (String memberId : members.keySet()) {
            Map<Uuid, Set<Integer>> now = assignments.getOrDefault(memberId, Map.of());
            if (!now.equals(group.target(memberId))) {
                store.write(ConsumerRecords.target(group.groupId(), memberId, now), result);
            }
        }
        store.write(
                ConsumerRecords.assignmentEpoch(group.groupId(), epochs.group(), result.nowMs()),
                result);
    }

    private record GroupRacks(ConsumerGroup group, TopicsView topics) implements Racks {
        @Override
        public @Nullable String ofMember(String memberId) {
            ConsumerMember member = group.member(memberId);
            return member == null ? null : member.profile().rackId();
        }

        @Override
        public List<String> ofReplicas(Uuid topicId, int partition) {
            return topics.racks(topicId, partition);
        }
    }

    private boolean hasIntervalElapsed(ConsumerGroup group, long nowMs) {
        return settings.of(group.groupId()).mayAssign(group.epochs().assignedAtMs(), nowMs);
    }

    private static Set<Uuid> existing(Set<String> names, TopicsView topics) {
        var ids = new HashSet<Uuid>();
        for (String name : names) {
            Uuid id = topics.idOf(name);
            if (!id.isZero()) {
                ids.add(id);
            }
        }
        return ids;
    }

    /// Returns the assignor that most members request. On a tie, or if no member requests one, the
    /// order of the configured assignors decides.
    Assignor assignor(ConsumerGroup group) {
        Assignor chosen = settings.assignors().getFirst();
        int votesOfChosen = 0;
        for (Assignor candidate : settings.assignors()) {
            int votes = 0;
            for (ConsumerMember member : group.members()) {
                votes += candidate.name().equals(member.profile().serverAssignor()) ? 1 : 0;
            }
            if (votes > votesOfChosen) {
                chosen = candidate;
                votesOfChosen = votes;
            }
        }
        return chosen;
    }

    /// Returns whether all members subscribe to the same topic names, or all subscribe only to the
    /// same regular expression.
    private static boolean isHomogeneous(ConsumerGroup group) {
        MemberProfile first = null;
        for (ConsumerMember member : group.members()) {
            MemberProfile profile = member.profile();
            if (profile.hasRegex() && !profile.topics().isEmpty()) {
                return false;
            }
            first = first == null ? profile : first;
            boolean isSame =
                    profile.hasRegex()
                            ? profile.regex() != null && profile.regex().equals(first.regex())
                            : !first.hasRegex() && profile.topics().equals(first.topics());
            if (!isSame) {
                return false;
            }
        }
        return true;
    }
}
