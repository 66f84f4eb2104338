package dev.odradek.groups.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.ClaimedMember;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.directory.RetentionStart;
import dev.odradek.groups.heartbeat.GroupEpochs;
import dev.odradek.groups.heartbeat.HeartbeatGroup;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.groups.shard.UndoValue;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state of a share group, built from its records.
///
/// Source of the results: Kafka 4.3.1 ShareGroup.
@OwnedBy("coordinator queue")
public final class ShareGroup extends HeartbeatGroup {
    private final String groupId;
    private final UndoMap<String, ShareMember> members;
    private final UndoMap<String, Map<Uuid, Set<Integer>>> targets;
    private final UndoValue<GroupEpochs> epochs;
    private final UndoValue<StatePartitions> state;

    /// The latest initialization of each partition that has not succeeded yet. Not persisted: the
    /// next coordinator starts over with the current group epoch.
    private final UndoMap<SharePartitionKey, Initialization> pending;

    /// The wall-clock time of the last [ShareStateLifecycle#audit].
    private long auditedMs;

    ShareGroup(String groupId, UndoLog undo) {
        this.groupId = groupId;
        members = new UndoMap<>(undo);
        targets = new UndoMap<>(undo);
        epochs = new UndoValue<>(undo, GroupEpochs.INITIAL);
        state = new UndoValue<>(undo, StatePartitions.NONE);
        pending = new UndoMap<>(undo);
    }

    /// Returns a live view of the members. The caller must not keep it while the group changes.
    Collection<ShareMember> members() {
        return members.view().values();
    }

    @Nullable ShareMember member(String memberId) {
        return members.get(memberId);
    }

    /// Adds a member or replaces its previous state.
    void put(ShareMember member) {
        members.put(member.memberId(), member);
    }

    void remove(String memberId) {
        members.remove(memberId);
    }

    /// Returns the subscribed topics of all members.
    Set<String> topics() {
        var topics = new HashSet<String>();
        members().forEach(member -> topics.addAll(member.profile().topics()));
        return topics;
    }

    GroupEpochs epochs() {
        return epochs.get();
    }

    void epochs(GroupEpochs newEpochs) {
        epochs.set(newEpochs);
    }

    /// Returns a live view of the target assignments by member ID. The caller must not keep it
    /// while the group changes.
    Map<String, Map<Uuid, Set<Integer>>> targets() {
        return targets.view();
    }

    /// @param partitions null to remove the member from the target assignment
    void target(String memberId, @Nullable Map<Uuid, Set<Integer>> partitions) {
        if (partitions == null) {
            targets.remove(memberId);
        } else {
            targets.put(memberId, partitions);
        }
    }

    StatePartitions state() {
        return state.get();
    }

    void state(StatePartitions newState) {
        state.set(newState);
    }

    UndoMap<SharePartitionKey, Initialization> pending() {
        return pending;
    }

    boolean isPending(SharePartitionKey key, @Nullable Initialization initialization) {
        return initialization != null && initialization.equals(pending.get(key));
    }

    /// Drops the pending initializations of topics whose state is deleted.
    void cancelPending(Set<Uuid> topicIds) {
        for (SharePartitionKey key : List.copyOf(pending.view().keySet())) {
            if (topicIds.contains(key.topicId())) {
                pending.remove(key);
            }
        }
    }

    long auditedMs() {
        return auditedMs;
    }

    void auditedMs(long nowMs) {
        auditedMs = nowMs;
    }

    @Override
    protected long metadataHash() {
        return epochs().metadataHash();
    }

    // Group interface

    @Override
    public String groupId() {
        return groupId;
    }

    @Override
    public GroupType type() {
        return GroupType.SHARE;
    }

    @Override
    public String protocolType() {
        return GroupType.SHARE.wireName();
    }

    @Override
    public String stateName() {
        return isEmpty() ? "Empty" : "Stable";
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
        return ErrorCode.GROUP_ID_NOT_FOUND;
    }

    @Override
    public ErrorCode checkFetch(ClaimedMember caller) {
        return ErrorCode.GROUP_ID_NOT_FOUND;
    }

    @Override
    public ErrorCode checkOffsetDelete() {
        return ErrorCode.GROUP_ID_NOT_FOUND;
    }

    @Override
    public RetentionStart retentionStart() {
        return new RetentionStart.Never();
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return members().stream().anyMatch(member -> member.profile().topics().contains(topic));
    }

    @Override
    public List<CoordinatorRecord> tombstones() {
        return ShareRecords.tombstones(this);
    }

    @Override
    public void onDelete(CoordinatorResult result) {
        members().forEach(member -> MemberTimers.cancel(this, member.memberId(), result));
    }

    @Override
    public boolean expires() {
        return false;
    }
}
