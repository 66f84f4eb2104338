package dev.odradek.groups.consumer;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.classic.ClassicGroup;
import dev.odradek.groups.directory.ClaimedMember;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.directory.RetentionStart;
import dev.odradek.groups.heartbeat.GroupEpochs;
import dev.odradek.groups.heartbeat.HeartbeatGroup;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.OffsetChecks;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import dev.odradek.groups.shard.UndoValue;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state of a consumer group, built from its records.
///
/// Source of the results: Kafka 4.3.1 ConsumerGroup.
@OwnedBy("coordinator queue")
public final class ConsumerGroup extends HeartbeatGroup {

    private final String groupId;
    private final HeartbeatFastPath fastPath;
    private final UndoMap<String, ConsumerMember> members;
    private final UndoMap<String, String> memberIdByInstance;
    private final UndoMap<String, Map<Uuid, Set<Integer>>> targets;
    private final UndoMap<String, ResolvedRegex> regexes;

    /// Subscriber counts by regular expression and by topic name.
    private final UndoMap<String, Integer> membersByRegex;

    private final UndoMap<String, Integer> membersByTopic;

    /// The number of members that own each partition, whether assigned or pending revocation. It
    /// can exceed one while a shard loads, if compaction removes the record that released it.
    private final UndoMap<PartitionId, Integer> owners;

    private final UndoValue<GroupEpochs> epochs;

    /// Whether the log holds the obsolete partition metadata record written by Kafka before 4.1.
    private final UndoValue<Boolean> hasPartitionMetadata;

    /// Classic members that were instructed to rejoin and have not done so yet.
    private final Set<String> pendingRejoin = new HashSet<>();

    /// Whether the regular expressions are currently being resolved to topics.
    private boolean isResolving;

    private long nextResolveAtMs;

    /// @param fastPath the heartbeat fast path, whose entries for this group are invalidated before
    ///   every change to the group
    ConsumerGroup(String groupId, UndoLog undo, HeartbeatFastPath fastPath) {
        this.groupId = groupId;
        this.fastPath = fastPath;
        members = new UndoMap<>(undo);
        memberIdByInstance = new UndoMap<>(undo);
        targets = new UndoMap<>(undo);
        regexes = new UndoMap<>(undo);
        membersByRegex = new UndoMap<>(undo);
        membersByTopic = new UndoMap<>(undo);
        owners = new UndoMap<>(undo);
        epochs = new UndoValue<>(undo, GroupEpochs.INITIAL);
        hasPartitionMetadata = new UndoValue<>(undo, false);
    }

    // Members

    /// Returns a live view of the members. The caller must not keep it while the group changes.
    Collection<ConsumerMember> members() {
        return members.view().values();
    }

    @Nullable ConsumerMember member(@Nullable String memberId) {
        return memberId == null ? null : members.get(memberId);
    }

    /// Returns the static member with the instance ID, or null if there is no such member.
    @Nullable ConsumerMember staticMember(@Nullable String instanceId) {
        return instanceId == null ? null : member(memberIdByInstance.get(instanceId));
    }

    /// Adds a member or replaces its previous state.
    void put(ConsumerMember member) {
        fastPath.invalidate(groupId);
        ConsumerMember before = members.put(member.memberId(), member);
        updateSubscriptionCounts(before, member);
        countOwned(before, -1);
        countOwned(member, 1);
        String instanceId = member.instanceId();
        if (instanceId != null) {
            memberIdByInstance.put(instanceId, member.memberId());
        }
    }

    void remove(String memberId) {
        fastPath.invalidate(groupId);
        ConsumerMember removed = members.remove(memberId);
        updateSubscriptionCounts(removed, null);
        pendingRejoin.remove(memberId);
        countOwned(removed, -1);
        String instanceId = removed == null ? null : removed.instanceId();
        if (instanceId != null && memberId.equals(memberIdByInstance.get(instanceId))) {
            memberIdByInstance.remove(instanceId);
        }
    }

    /// Updates the subscriber counts when a member joins, leaves or changes its subscription.
    private void updateSubscriptionCounts(
            @Nullable ConsumerMember before, @Nullable ConsumerMember now) {
        Set<String> topicsBefore = before == null ? Set.of() : before.profile().topics();
        Set<String> topics = now == null ? Set.of() : now.profile().topics();
        if (!topics.equals(topicsBefore)) {
            topics.forEach(topic -> count(membersByTopic, topic, 1));
            topicsBefore.forEach(topic -> count(membersByTopic, topic, -1));
        }
        String regexBefore = before == null ? null : before.profile().regex();
        String regex = now == null ? null : now.profile().regex();
        if (!Objects.equals(regex, regexBefore)) {
            count(membersByRegex, regex, 1);
            count(membersByRegex, regexBefore, -1);
        }
    }

    private static void count(UndoMap<String, Integer> counts, @Nullable String key, int delta) {
        if (key != null && !key.isEmpty()) {
            add(counts, key, delta);
        }
    }

    private static <K> void add(UndoMap<K, Integer> counts, K key, int delta) {
        Integer before = counts.get(key);
        int now = (before == null ? 0 : before) + delta;
        if (now == 0) {
            counts.remove(key);
        } else {
            counts.put(key, now);
        }
    }

    private void countOwned(@Nullable ConsumerMember member, int delta) {
        if (member != null) {
            member.current().assigned().keySet().forEach(each -> add(owners, each, delta));
            member.current().revoking().keySet().forEach(each -> add(owners, each, delta));
        }
    }

    boolean isOwned(PartitionId partition) {
        return owners.contains(partition);
    }

    /// Returns the mutable set of classic members that were instructed to rejoin.
    Set<String> pendingRejoin() {
        return pendingRejoin;
    }

    // Epochs and assignments

    GroupEpochs epochs() {
        return epochs.get();
    }

    void epochs(GroupEpochs newEpochs) {
        fastPath.invalidate(groupId);
        epochs.set(newEpochs);
    }

    /// Returns the member's target assignment, or null if the member has none.
    @Nullable Map<Uuid, Set<Integer>> target(String memberId) {
        return targets.get(memberId);
    }

    /// @param partitions null to remove the member from the target assignment
    void target(String memberId, @Nullable Map<Uuid, Set<Integer>> partitions) {
        fastPath.invalidate(groupId);
        if (partitions == null) {
            targets.remove(memberId);
        } else {
            targets.put(memberId, partitions);
        }
    }

    /// Returns whether the target assignment is up to date and stays so until a member or a topic
    /// changes. Never true with regex subscriptions, because they are resolved periodically.
    boolean isSettled() {
        return epochs().group() == epochs().assignment() && membersByRegex.isEmpty();
    }

    boolean hasPartitionMetadata() {
        return hasPartitionMetadata.get();
    }

    void hasPartitionMetadata(boolean value) {
        hasPartitionMetadata.set(value);
    }

    // Subscriptions

    /// Returns a live view of the resolved regular expressions. The caller must not keep it while
    /// the group changes.
    Map<String, ResolvedRegex> regexes() {
        return regexes.view();
    }

    /// @param resolved null if no member subscribes with the expression any more
    void regex(String regex, @Nullable ResolvedRegex resolved) {
        fastPath.invalidate(groupId);
        if (resolved == null) {
            regexes.remove(regex);
        } else {
            regexes.put(regex, resolved);
        }
    }

    int subscribers(@Nullable String regex) {
        Integer count = regex == null ? null : membersByRegex.get(regex);
        return count == null ? 0 : count;
    }

    /// Returns a live view of the subscribed regular expressions. The caller must not keep it while
    /// the group changes.
    Set<String> subscribedRegexes() {
        return membersByRegex.view().keySet();
    }

    /// Returns the topics that a member subscribes to by name, plus those that its regular
    /// expression has been resolved to.
    Set<String> topicsOf(ConsumerMember member) {
        MemberProfile profile = member.profile();
        ResolvedRegex resolved = profile.regex() == null ? null : regexes.get(profile.regex());
        if (resolved == null) {
            return profile.topics();
        }
        if (profile.topics().isEmpty()) {
            return resolved.topics();
        }
        var both = new HashSet<>(profile.topics());
        both.addAll(resolved.topics());
        return both;
    }

    /// Returns the subscribed topics of all members.
    Set<String> topics() {
        var topics = new HashSet<>(membersByTopic.view().keySet());
        regexes().values().forEach(resolved -> topics.addAll(resolved.topics()));
        return topics;
    }

    boolean isResolving() {
        return isResolving;
    }

    void isResolving(boolean value) {
        isResolving = value;
    }

    /// Returns the earliest time at which a failed regex resolution may be retried.
    long nextResolveAtMs() {
        return nextResolveAtMs;
    }

    void nextResolveAtMs(long value) {
        nextResolveAtMs = value;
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
        return GroupType.CONSUMER;
    }

    @Override
    public String protocolType() {
        return ClassicGroup.CONSUMER_PROTOCOL_TYPE;
    }

    @Override
    public String stateName() {
        if (members.isEmpty()) {
            return "Empty";
        }
        GroupEpochs now = epochs();
        if (now.group() > now.assignment()) {
            return "Assigning";
        }
        for (ConsumerMember member : members()) {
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

    /// A member with a stale epoch may still commit for a partition that it has owned since that
    /// epoch.
    @Override
    public ErrorCode checkCommit(ClaimedMember caller, Uuid topicId, int partition) {
        ConsumerMember member = member(caller.memberId());
        if (member == null || caller.generationOrEpoch() >= member.epoch()) {
            return ErrorCode.NONE;
        }
        var id = new PartitionId(topicId, partition);
        CurrentAssignment current = member.current();
        Integer since = current.assigned().getOrDefault(id, current.revoking().get(id));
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
        if (membersByTopic.contains(topic)) {
            return true;
        }
        for (ResolvedRegex resolved : regexes().values()) {
            if (resolved.topics().contains(topic)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Set<String> consumedTopics() {
        return topics();
    }

    @Override
    public List<CoordinatorRecord> tombstones() {
        return ConsumerRecords.tombstones(this);
    }

    @Override
    public void onDelete(CoordinatorResult result) {
        members().forEach(member -> MemberTimers.cancel(this, member.memberId(), result));
    }

    @Override
    public boolean expires() {
        return true;
    }
}
