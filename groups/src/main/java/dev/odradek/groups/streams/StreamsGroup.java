package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.ClaimedMember;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.directory.RetentionStart;
import dev.odradek.groups.heartbeat.HeartbeatGroup;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.OffsetChecks;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.groups.shard.UndoValue;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state of a streams group, built from its records, plus some transient state that is lost
/// with the shard.
///
/// Source of the results: Kafka 4.4.0 StreamsGroup.
@OwnedBy("coordinator queue")
final class StreamsGroup extends HeartbeatGroup {
    /// The epochs of the group and of its target assignment.
    ///
    /// @param group the group epoch, which increases with every change that requires a new target
    ///   assignment
    /// @param metadataHash the hash of the topology's topics when `group` last increased
    /// @param validatedTopology the topology epoch if all of the topology's topics exist and are
    ///   compatible with it, otherwise -1
    /// @param assignmentConfigs the configs that the assignor uses
    /// @param assignment the group epoch that the target assignment was computed for, or -1 if the
    ///   target assignment was deleted
    /// @param assignedAtMs the wall-clock time at which the target assignment was computed, or 0 if
    ///   no time was recorded
    /// @param description the state of the topology description
    record Epochs(
            int group,
            long metadataHash,
            int validatedTopology,
            Map<String, String> assignmentConfigs,
            int assignment,
            long assignedAtMs,
            DescriptionEpochs description) {
        static final Epochs INITIAL =
                new Epochs(1, 0, 0, Map.of(), 1, 0, DescriptionEpochs.INITIAL);

        Epochs {
            assignmentConfigs = Map.copyOf(assignmentConfigs);
        }

        Epochs withGroupEpoch(
                int newGroup,
                long newMetadataHash,
                int newValidatedTopology,
                Map<String, String> newConfigs) {
            return new Epochs(
                    newGroup,
                    newMetadataHash,
                    newValidatedTopology,
                    newConfigs,
                    assignment,
                    assignedAtMs,
                    description);
        }

        Epochs withAssignmentEpoch(int newAssignment, long atMs) {
            return new Epochs(
                    group,
                    metadataHash,
                    validatedTopology,
                    assignmentConfigs,
                    newAssignment,
                    atMs,
                    description);
        }

        Epochs with(DescriptionEpochs newDescription) {
            return new Epochs(
                    group,
                    metadataHash,
                    validatedTopology,
                    assignmentConfigs,
                    assignment,
                    assignedAtMs,
                    newDescription);
        }
    }

    private static final String PROTOCOL_TYPE = "streams";

    private final String groupId;
    private final Supplier<TopicsView> topics;
    private final InitialDelays delays;
    private final boolean hasDescriptionStore;
    private final UndoMap<String, StreamsMember> members;
    private final UndoMap<String, String> memberIdByInstanceId;
    private final UndoMap<String, TaskSet> targets;
    private final TaskOwners owners;
    private final UndoValue<Epochs> epochs;
    private final UndoValue<Optional<Topology>> topology;

    // Transient state, not persisted in records

    private @Nullable ConfiguredTopology configured;

    /// The member that requested a shutdown of the whole application. Cleared when the group
    /// becomes empty.
    private @Nullable String shutdownRequester;

    private int endpointsEpoch;
    private final Map<String, TaskOffsets> taskOffsets = new HashMap<>();

    /// @param topics supplies the latest topic metadata on each call
    /// @param hasDescriptionStore whether a topology description plug-in is configured
    StreamsGroup(
            String groupId,
            Supplier<TopicsView> topics,
            InitialDelays delays,
            boolean hasDescriptionStore,
            UndoLog undo) {
        this.groupId = groupId;
        this.topics = topics;
        this.delays = delays;
        this.hasDescriptionStore = hasDescriptionStore;
        members = new UndoMap<>(undo);
        memberIdByInstanceId = new UndoMap<>(undo);
        targets = new UndoMap<>(undo);
        owners = new TaskOwners(undo);
        epochs = new UndoValue<>(undo, Epochs.INITIAL);
        topology = new UndoValue<>(undo, Optional.empty());
    }

    // Members and their tasks

    /// Returns a live view of the members. The caller must not keep it while the group changes.
    Collection<StreamsMember> members() {
        return members.view().values();
    }

    @Nullable StreamsMember member(@Nullable String memberId) {
        return memberId == null ? null : members.get(memberId);
    }

    /// Returns the static member that holds an instance ID, or null if there is none.
    @Nullable StreamsMember staticMember(@Nullable String instanceId) {
        return instanceId == null ? null : member(memberIdByInstanceId.get(instanceId));
    }

    /// Adds a member or replaces its previous state.
    void put(StreamsMember member) {
        onMemberChanged(members.put(member.memberId(), member), member);
    }

    void remove(String memberId) {
        onMemberChanged(members.remove(memberId), null);
        taskOffsets.remove(memberId);
        if (members.isEmpty()) {
            shutdownRequester = null;
        }
    }

    private void onMemberChanged(@Nullable StreamsMember before, @Nullable StreamsMember now) {
        owners.onMemberChanged(before, now);
        // In a compacted log, the tombstone of a static member may follow its successor's records.
        if (before != null
                && before.profile().instanceId() instanceof String instanceId
                && before.memberId().equals(memberIdByInstanceId.get(instanceId))) {
            memberIdByInstanceId.remove(instanceId);
        }
        if (now != null && now.profile().instanceId() instanceof String instanceId) {
            memberIdByInstanceId.put(instanceId, now.memberId());
        }
    }

    TaskOffsets taskOffsets(String memberId) {
        return taskOffsets.getOrDefault(memberId, TaskOffsets.NONE);
    }

    /// @param memberId an existing or joining member
    void taskOffsets(String memberId, TaskOffsets offsets) {
        if (taskOffsets.size() > members.size()) {
            // A join whose records could not be written leaves an entry behind.
            taskOffsets.keySet().retainAll(members.view().keySet());
        }
        taskOffsets.put(memberId, offsets);
    }

    TaskOwners owners() {
        return owners;
    }

    /// Returns the member's target assignment, or null if the member has none.
    @Nullable TaskSet target(String memberId) {
        return targets.get(memberId);
    }

    /// @param tasks null to remove the member from the target assignment
    void target(String memberId, @Nullable TaskSet tasks) {
        if (tasks == null) {
            targets.remove(memberId);
        } else {
            targets.put(memberId, tasks);
        }
    }

    Epochs epochs() {
        return epochs.get();
    }

    void epochs(Epochs newEpochs) {
        epochs.set(newEpochs);
    }

    // Topology

    @Nullable Topology topology() {
        return topology.get().orElse(null);
    }

    void topology(@Nullable Topology newTopology) {
        topology.set(Optional.ofNullable(newTopology));
    }

    /// Returns whether the plug-in may hold a description of this group, which must be deleted
    /// before the group.
    boolean mayHaveDescription() {
        return hasDescriptionStore && epochs().description().stored() != DescriptionEpochs.NONE;
    }

    /// Returns the topology as last resolved against the existing topics, or null if it has not
    /// been resolved yet.
    @Nullable ConfiguredTopology configured() {
        return configured;
    }

    void configured(ConfiguredTopology value) {
        configured = value;
    }

    @Override
    protected long metadataHash() {
        return epochs().metadataHash();
    }

    // State that is relayed between members

    @Nullable String shutdownRequester() {
        return shutdownRequester;
    }

    /// Records a shutdown request. Only the first requester is kept.
    void requestShutdown(String memberId) {
        shutdownRequester = shutdownRequester == null ? memberId : shutdownRequester;
    }

    /// Returns an epoch that increases whenever the tasks of a member with an interactive query
    /// endpoint change.
    int endpointsEpoch() {
        return endpointsEpoch;
    }

    void bumpEndpointsEpoch() {
        endpointsEpoch++;
    }

    // Group interface

    @Override
    public String groupId() {
        return groupId;
    }

    @Override
    public GroupType type() {
        return GroupType.STREAMS;
    }

    @Override
    public String protocolType() {
        return PROTOCOL_TYPE;
    }

    @Override
    public String stateName() {
        Epochs now = epochs();
        Topology known = topology();
        if (members.isEmpty()) {
            return "Empty";
        } else if (known == null || known.epoch() != now.validatedTopology()) {
            return "NotReady";
        } else if (now.group() > now.assignment()) {
            return "Assigning";
        }
        for (StreamsMember member : members()) {
            if (!member.current().isReconciledTo(now.assignment())) {
                return "Reconciling";
            }
        }
        return "Stable";
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty();
    }

    @Override
    public int memberCount() {
        return members.size();
    }

    @Override
    public ErrorCode checkCommit(ClaimedMember caller) {
        return OffsetChecks.checkCommit(this, caller, member(caller.memberId()));
    }

    /// A member with a stale epoch may still commit for a task that it has owned since that epoch.
    @Override
    public ErrorCode checkCommit(ClaimedMember caller, Uuid topicId, int partition) {
        StreamsMember member = member(caller.memberId());
        if (member == null || caller.generationOrEpoch() >= member.epoch()) {
            return ErrorCode.NONE;
        }
        Topology known = topology();
        String name = topics.get().nameOf(topicId);
        String subtopologyId =
                known == null || name == null ? null : known.subtopologyByTopic().get(name);
        if (subtopologyId == null) {
            return ErrorCode.STALE_MEMBER_EPOCH;
        }
        var task = new TaskId(subtopologyId, partition);
        CurrentTasks current = member.current();
        Integer since = current.assigned().active().get(task);
        since = since == null ? current.revoking().active().get(task) : since;
        return OffsetChecks.checkStaleEpoch(caller, member, since);
    }

    @Override
    public ErrorCode checkFetch(ClaimedMember caller) {
        return OffsetChecks.checkFetch(caller, member(caller.memberId()));
    }

    @Override
    public ErrorCode checkOffsetDelete() {
        return ErrorCode.NONE;
    }

    @Override
    public RetentionStart retentionStart() {
        return new RetentionStart.Commit();
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        Topology known = topology();
        return !isEmpty() && known != null && known.subtopologyByTopic().containsKey(topic);
    }

    @Override
    public Set<String> consumedTopics() {
        Topology known = topology();
        return known == null ? Set.of() : known.subtopologyByTopic().keySet();
    }

    @Override
    public List<CoordinatorRecord> tombstones() {
        return StreamsRecords.tombstones(this);
    }

    @Override
    public void onDelete(CoordinatorResult result) {
        members().forEach(member -> MemberTimers.cancel(this, member.memberId(), result));
        delays.cancel(groupId, result);
    }

    @Override
    public boolean expires() {
        return !mayHaveDescription();
    }
}
