package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.ClaimedMember;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.directory.RetentionStart;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.groups.shard.UndoValue;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A streams group as its records tell of it, and a little that is lost with the shard.
///
/// Source of the answers: Kafka 4.3.1 StreamsGroup.
@OwnedBy("coordinator queue")
final class StreamsGroup implements Group {
    /// How far the group is.
    ///
    /// @param group rises with everything that asks for a new target assignment
    /// @param metadataHash of the topology's topics, when `group` rose last
    /// @param validatedTopology the epoch of the topology whose topics are all there; -1 for none
    /// @param assignmentConfigs by which tasks are assigned
    /// @param assignment the group epoch that the target assignment is for; -1 when that was
    ///   deleted
    /// @param assignedAtMs wall time of the target assignment; 0 when there was none
    record Epochs(
            int group,
            long metadataHash,
            int validatedTopology,
            Map<String, String> assignmentConfigs,
            int assignment,
            long assignedAtMs) {
        static final Epochs INITIAL = new Epochs(1, 0, 0, Map.of(), 1, 0);

        Epochs {
            assignmentConfigs = Map.copyOf(assignmentConfigs);
        }

        Epochs ofGroup(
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
                    assignedAtMs);
        }

        Epochs ofAssignment(int newAssignment, long atMs) {
            return new Epochs(
                    group, metadataHash, validatedTopology, assignmentConfigs, newAssignment, atMs);
        }
    }

    private static final String PROTOCOL_TYPE = "streams";
    private static final int EPOCHS_SINCE_COMMIT_VERSION = 9;

    private final String groupId;
    private final Supplier<TopicsView> topics;
    private final InitialDelays delays;
    private final UndoMap<String, StreamsMember> members;
    private final UndoMap<String, Tasks> targets;
    private final TaskOwners owners;
    private final UndoValue<Epochs> epochs;
    private final UndoValue<Optional<Topology>> topology;

    // What is not in records.

    private @Nullable ConfiguredTopology configured;

    /// The metadata that [Epochs#metadataHash] was compared with last, and its hash then.
    private long checkedVersion = -1;

    private long checkedHash;

    /// Who has the whole application stop, until no member is left.
    private @Nullable String shutdownRequester;

    private int endpointsEpoch;

    /// @param topics the newest metadata, each time
    StreamsGroup(String groupId, Supplier<TopicsView> topics, InitialDelays delays, UndoLog undo) {
        this.groupId = groupId;
        this.topics = topics;
        this.delays = delays;
        members = new UndoMap<>(undo);
        targets = new UndoMap<>(undo);
        owners = new TaskOwners(undo);
        epochs = new UndoValue<>(undo, Epochs.INITIAL);
        topology = new UndoValue<>(undo, Optional.empty());
    }

    // Members and their tasks.

    /// A view; not to be held across a change.
    Collection<StreamsMember> members() {
        return members.view().values();
    }

    @Nullable StreamsMember member(@Nullable String memberId) {
        return memberId == null ? null : members.get(memberId);
    }

    /// Adds a member or takes the place of what was known of it.
    void put(StreamsMember member) {
        owners.changed(members.put(member.memberId(), member), member);
    }

    void remove(String memberId) {
        owners.changed(members.remove(memberId), null);
        if (members.isEmpty()) {
            shutdownRequester = null;
        }
    }

    TaskOwners owners() {
        return owners;
    }

    /// What the target assignment gives a member; null when it does not know the member.
    @Nullable Tasks target(String memberId) {
        return targets.get(memberId);
    }

    /// @param tasks null when the target assignment does not know the member any more
    void target(String memberId, @Nullable Tasks tasks) {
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

    // The topology.

    @Nullable Topology topology() {
        return topology.get().orElse(null);
    }

    void topology(@Nullable Topology newTopology) {
        topology.set(Optional.ofNullable(newTopology));
    }

    /// What the topology came to when somebody looked last; null when nobody has.
    @Nullable ConfiguredTopology configured() {
        return configured;
    }

    void configured(ConfiguredTopology value) {
        configured = value;
    }

    /// Whether the group epoch is known to fit to this version of the topics.
    boolean isChecked(long version) {
        return checkedVersion == version && checkedHash == epochs().metadataHash();
    }

    void checked(long version, long metadataHash) {
        checkedVersion = version;
        checkedHash = metadataHash;
    }

    // What members tell each other.

    @Nullable String shutdownRequester() {
        return shutdownRequester;
    }

    /// The first one is remembered.
    void requestShutdown(String memberId) {
        shutdownRequester = shutdownRequester == null ? memberId : shutdownRequester;
    }

    /// Rises when a member that can be asked for its state has got other tasks.
    int endpointsEpoch() {
        return endpointsEpoch;
    }

    void raiseEndpointsEpoch() {
        endpointsEpoch++;
    }

    // As any group.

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
    public ErrorCode checkCommit(ClaimedMember who) {
        boolean isNobody = who.generationOrEpoch() < 0 && isEmpty();
        if (isNobody || (who.inTransaction() && !who.claimsMembership())) {
            return ErrorCode.NONE;
        }
        StreamsMember member = member(who.memberId());
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        if (!who.inTransaction() && who.apiVersion() < EPOCHS_SINCE_COMMIT_VERSION) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        return who.generationOrEpoch() > member.epoch()
                ? ErrorCode.STALE_MEMBER_EPOCH
                : ErrorCode.NONE;
    }

    /// A member that has not heard of its newest epoch may commit for tasks that it has had since.
    @Override
    public ErrorCode checkCommit(ClaimedMember who, Uuid topicId, int partition) {
        StreamsMember member = member(who.memberId());
        if (member == null || who.generationOrEpoch() >= member.epoch()) {
            return ErrorCode.NONE;
        }
        Topology known = topology();
        String name = topics.get().nameOf(topicId);
        String reader = known == null || name == null ? null : known.readers().get(name);
        if (reader == null) {
            return ErrorCode.STALE_MEMBER_EPOCH;
        }
        var task = new TaskId(reader, partition);
        CurrentTasks current = member.current();
        Integer since = current.assigned().active().get(task);
        since = since == null ? current.revoking().active().get(task) : since;
        return since == null || who.generationOrEpoch() < since
                ? ErrorCode.STALE_MEMBER_EPOCH
                : ErrorCode.NONE;
    }

    @Override
    public ErrorCode checkFetch(ClaimedMember who) {
        if (who.memberId() == null && who.generationOrEpoch() < 0) {
            return ErrorCode.NONE;
        }
        StreamsMember member = member(who.memberId());
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return who.generationOrEpoch() == member.epoch()
                ? ErrorCode.NONE
                : ErrorCode.STALE_MEMBER_EPOCH;
    }

    @Override
    public ErrorCode checkOffsetDelete() {
        return ErrorCode.NONE;
    }

    @Override
    public ErrorCode checkDelete() {
        return isEmpty() ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
    }

    @Override
    public RetentionStart retentionStart() {
        return new RetentionStart.Commit();
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        Topology known = topology();
        return !isEmpty() && known != null && known.readers().containsKey(topic);
    }

    @Override
    public List<CoordinatorRecord> tombstones() {
        return StreamsRecords.tombstones(this);
    }

    @Override
    public void onDelete(CoordinatorResult result) {
        members().forEach(member -> Timers.cancel(groupId, member.memberId(), result));
        delays.cancel(groupId, result);
    }

    @Override
    public boolean expires() {
        return true;
    }
}
