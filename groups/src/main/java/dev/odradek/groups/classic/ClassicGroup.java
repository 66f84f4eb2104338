package dev.odradek.groups.classic;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.ClaimedMember;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.directory.RetentionStart;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.JoinGroupResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A classic group: its members, state, generation and selected protocol.
///
/// Source: Kafka 4.3.1 ClassicGroup.
@OwnedBy("coordinator queue")
public final class ClassicGroup implements Group {
    /// The protocol type of consumers, in both classic and consumer groups.
    public static final String CONSUMER_PROTOCOL_TYPE = "consumer";

    /// Indicates that the time of the last state change is unknown.
    public static final long NO_TIMESTAMP = -1;

    private final String groupId;

    private GroupState state = GroupState.EMPTY;
    private GroupState previousState = GroupState.DEAD;
    private long stateSinceMs;
    private int generation;
    private @Nullable String protocolType;
    private @Nullable String protocolName;
    private @Nullable String leaderId;

    private final Map<String, ClassicMember> members = new LinkedHashMap<>();
    private final Map<String, String> memberIdByInstance = new HashMap<>();
    private final Map<String, Integer> membersByProtocol = new HashMap<>();
    private int awaitingJoin;

    /// Members that were given an ID but have not yet joined with it.
    private final Set<String> pendingJoin = new HashSet<>();

    /// Members of the current generation that have not yet sent SyncGroup.
    private final Set<String> pendingSync = new LinkedHashSet<>();

    /// Whether the leader's assignment for this generation is being written to the log.
    private boolean assigning;

    /// The topics that the members subscribe to, or null if their subscriptions are unknown.
    private @Nullable Set<String> subscribedTopics;

    /// During the initial rebalance: whether a member joined since the timer was scheduled.
    private boolean newMemberAdded;

    /// During the initial rebalance: the remaining time to wait for more members, and the delay of
    /// the current timer.
    private int initialRemainingMs;

    private int initialDelayMs;

    /// Creates an empty group at generation 0 with no protocol type. Such a group also holds
    /// offsets committed without group membership.
    public ClassicGroup(String groupId, long stateSinceMs) {
        this.groupId = groupId;
        this.stateSinceMs = stateSinceMs;
    }

    @Override
    public String groupId() {
        return groupId;
    }

    @Override
    public GroupType type() {
        return GroupType.CLASSIC;
    }

    @Override
    public String stateName() {
        return state.wireName();
    }

    @Override
    public String protocolType() {
        return protocolType == null ? "" : protocolType;
    }

    @Override
    public boolean isEmpty() {
        return state == GroupState.EMPTY;
    }

    GroupState state() {
        return state;
    }

    boolean isIn(GroupState candidate) {
        return state == candidate;
    }

    GroupState previousState() {
        return previousState;
    }

    /// Returns the time of the last state change, or [#NO_TIMESTAMP].
    long stateSinceMs() {
        return stateSinceMs;
    }

    public int generation() {
        return generation;
    }

    @Nullable String protocolTypeOrNull() {
        return protocolType;
    }

    @Nullable String protocolName() {
        return protocolName;
    }

    @Nullable String leaderId() {
        return leaderId;
    }

    boolean isLeader(String memberId) {
        return memberId.equals(leaderId);
    }

    void transitionTo(GroupState next, long nowMs) {
        Invariant.check(
                state.canTransitionTo(next),
                "group %s cannot transition from %s to %s",
                groupId,
                state,
                next);
        previousState = state;
        state = next;
        stateSinceMs = nowMs;
    }

    /// Restores the group-level fields from a record. Members are added afterwards.
    void restore(
            int generation,
            @Nullable String protocolType,
            @Nullable String protocolName,
            @Nullable String leaderId,
            boolean hasMembers) {
        this.generation = generation;
        this.protocolType = protocolType;
        this.protocolName = protocolName;
        this.leaderId = leaderId;
        this.state = hasMembers ? GroupState.STABLE : GroupState.EMPTY;
    }

    /// Restores the members and assignments of a group that is converted from a consumer group. The
    /// group becomes stable at `generation`.
    void restore(int generation, List<MemberSnapshot> memberships, long nowMs) {
        this.generation = generation;
        for (MemberSnapshot membership : memberships) {
            add(membership.toMember(), CONSUMER_PROTOCOL_TYPE, null);
        }
        state = GroupState.STABLE;
        stateSinceMs = nowMs;
        protocolName = selectProtocol();
        computeSubscribedTopics();
    }

    // Members

    /// Returns a snapshot of all members, for conversion to another group type.
    public List<MemberSnapshot> memberships() {
        return members.values().stream().map(MemberSnapshot::of).toList();
    }

    /// Returns the protocol of the current generation or, before the first generation, the protocol
    /// that the members would select. The group must have members.
    public String commonProtocol() {
        return protocolName == null ? selectProtocol() : protocolName;
    }

    Collection<ClassicMember> members() {
        return members.values();
    }

    public int size() {
        return members.size();
    }

    boolean hasMember(String memberId) {
        return members.containsKey(memberId);
    }

    @Nullable ClassicMember member(String memberId) {
        return members.get(memberId);
    }

    @Nullable String memberIdOfInstance(String instanceId) {
        return memberIdByInstance.get(instanceId);
    }

    void add(
            ClassicMember member,
            String memberProtocolType,
            @Nullable ResponseFuture<JoinGroupResponse> join) {
        String instanceId = member.instanceId();
        if (instanceId != null) {
            String before = memberIdByInstance.put(instanceId, member.memberId());
            Invariant.check(before == null, "instance %s joined %s twice", instanceId, groupId);
        }
        if (members.isEmpty()) {
            protocolType = memberProtocolType;
        }
        if (leaderId == null) {
            leaderId = member.memberId();
        }
        members.put(member.memberId(), member);
        updateProtocolCounts(member, 1);
        awaitJoin(member, join);
        pendingJoin.remove(member.memberId());
    }

    /// Removes a joined or pending member, if present. The caller must have completed the member's
    /// pending responses.
    void remove(String memberId) {
        ClassicMember member = members.remove(memberId);
        if (member != null) {
            updateProtocolCounts(member, -1);
            if (member.awaitsJoin()) {
                awaitingJoin--;
            }
            if (member.instanceId() != null) {
                memberIdByInstance.remove(member.instanceId());
            }
        }
        if (isLeader(memberId)) {
            leaderId = members.isEmpty() ? null : members.keySet().iterator().next();
        }
        pendingJoin.remove(memberId);
        pendingSync.remove(memberId);
    }

    /// Returns the assignments by member ID.
    Map<String, byte[]> assignments() {
        var assignments = new HashMap<String, byte[]>();
        members.values().forEach(m -> assignments.put(m.memberId(), m.assignment()));
        return assignments;
    }

    /// Replaces the member ID of a static member. No request may be pending under the old ID.
    ClassicMember replace(ClassicMember old, String newMemberId) {
        Invariant.check(
                !old.awaitsJoin() && old.sync() == null,
                "member %s of group %s was replaced while a response was pending",
                old.memberId(),
                groupId);
        var renamed = new ClassicMember(old.identity().renamed(newMemberId), old.joinOptions());
        renamed.assignment(old.assignment());
        members.remove(old.memberId());
        members.put(newMemberId, renamed);
        if (isLeader(old.memberId())) {
            leaderId = newMemberId;
        }
        if (old.instanceId() != null) {
            memberIdByInstance.put(old.instanceId(), newMemberId);
        }
        if (pendingSync.remove(old.memberId())) {
            pendingSync.add(newMemberId);
        }
        return renamed;
    }

    void update(
            ClassicMember member,
            ClassicMember.JoinOptions joinOptions,
            @Nullable ResponseFuture<JoinGroupResponse> join) {
        updateProtocolCounts(member, -1);
        member.joinOptions(joinOptions);
        updateProtocolCounts(member, 1);
        awaitJoin(member, join);
    }

    /// Sets or clears the member's pending JoinGroup response.
    void awaitJoin(ClassicMember member, @Nullable ResponseFuture<JoinGroupResponse> join) {
        awaitingJoin += (join == null ? 0 : 1) - (member.awaitsJoin() ? 1 : 0);
        member.join(join);
    }

    int awaitingJoin() {
        return awaitingJoin;
    }

    boolean allJoined() {
        return members.size() == awaitingJoin && pendingJoin.isEmpty();
    }

    boolean isPendingJoin(String memberId) {
        return pendingJoin.contains(memberId);
    }

    void addPendingJoin(String memberId) {
        pendingJoin.add(memberId);
    }

    /// Returns the members that have not sent SyncGroup in this generation.
    Set<String> pendingSync() {
        return pendingSync;
    }

    /// Returns the largest rebalance timeout of all members.
    int rebalanceTimeoutMs() {
        int longest = 0;
        for (ClassicMember member : members.values()) {
            longest = Math.max(longest, member.joinOptions().rebalanceTimeoutMs());
        }
        return longest;
    }

    /// @return [ErrorCode#NONE] if the member exists and, when `instanceId` is not null, is the
    ///   member registered under that instance ID
    ErrorCode checkMember(@Nullable String memberId, @Nullable String instanceId) {
        if (instanceId != null) {
            String holder = memberIdByInstance.get(instanceId);
            if (holder == null) {
                return ErrorCode.UNKNOWN_MEMBER_ID;
            } else if (!holder.equals(memberId)) {
                return ErrorCode.FENCED_INSTANCE_ID;
            }
        }
        return memberId != null && hasMember(memberId)
                ? ErrorCode.NONE
                : ErrorCode.UNKNOWN_MEMBER_ID;
    }

    /// If the leader has not rejoined, elects a member that has.
    ///
    /// @return false if no member has rejoined
    boolean electJoinedLeader() {
        ClassicMember leader = leaderId == null ? null : members.get(leaderId);
        if (leader == null) {
            return false;
        }
        if (leader.awaitsJoin()) {
            return true;
        }
        for (ClassicMember member : members.values()) {
            if (member.awaitsJoin()) {
                leaderId = member.memberId();
                return true;
            }
        }
        return false;
    }

    // Protocol selection

    /// Returns whether a member with these protocols is compatible with the current members.
    boolean supports(String candidateType, List<AssignmentProtocol> protocols) {
        if (isEmpty()) {
            return !candidateType.isEmpty() && !protocols.isEmpty();
        }
        if (!candidateType.equals(protocolType)) {
            return false;
        }
        for (AssignmentProtocol protocol : protocols) {
            if (membersByProtocol.getOrDefault(protocol.name(), 0) == members.size()) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether all members support the protocol of the current generation.
    boolean allSupportProtocol() {
        return membersByProtocol.getOrDefault(protocolName, 0) == members.size();
    }

    /// Returns the protocol with the most votes among those that all members support. On a tie, the
    /// protocol that was voted for first wins.
    String selectProtocol() {
        Invariant.check(
                !members.isEmpty(), "group %s has no members to select a protocol", groupId);
        var candidates = new HashSet<String>();
        membersByProtocol.forEach((name, count) -> {
            if (count == members.size()) {
                candidates.add(name);
            }
        });
        var votes = new LinkedHashMap<String, Integer>();
        for (ClassicMember member : members.values()) {
            votes.merge(member.vote(candidates), 1, Integer::sum);
        }
        return Collections.max(votes.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    /// Starts the next generation with the current members.
    void beginGeneration(long nowMs) {
        generation++;
        protocolName = members.isEmpty() ? null : selectProtocol();
        computeSubscribedTopics();
        transitionTo(members.isEmpty() ? GroupState.EMPTY : GroupState.COMPLETING_REBALANCE, nowMs);
        pendingSync.clear();
        assigning = false;
    }

    boolean isAssigning() {
        return assigning;
    }

    void assigning(boolean value) {
        assigning = value;
    }

    void computeSubscribedTopics() {
        subscribedTopics = null;
        if (!CONSUMER_PROTOCOL_TYPE.equals(protocolType)) {
            return;
        }
        if (members.isEmpty()) {
            subscribedTopics = Set.of();
        } else if (protocolName != null) {
            var subscriptions = new ArrayList<byte[]>(members.size());
            for (ClassicMember member : members.values()) {
                subscriptions.add(member.metadata(protocolName));
            }
            subscribedTopics = SubscriptionParser.topics(subscriptions);
        }
    }

    // Initial rebalance of an empty group

    boolean newMemberAdded() {
        return newMemberAdded;
    }

    void newMemberAdded(boolean value) {
        newMemberAdded = value;
    }

    int initialRemainingMs() {
        return initialRemainingMs;
    }

    int initialDelayMs() {
        return initialDelayMs;
    }

    void initialWait(int delayMs, int remainingMs) {
        initialDelayMs = delayMs;
        initialRemainingMs = remainingMs;
    }

    // Group interface

    @Override
    public int memberCount() {
        return size();
    }

    @Override
    public ErrorCode checkCommit(ClaimedMember caller) {
        if (state == GroupState.DEAD) {
            return ErrorCode.COORDINATOR_NOT_AVAILABLE;
        }
        if (caller.generationOrEpoch() < 0 && isEmpty()) {
            return ErrorCode.NONE;
        }
        if (!caller.claimsMembership()) {
            return isEmpty() || caller.inTransaction()
                    ? ErrorCode.NONE
                    : ErrorCode.UNKNOWN_MEMBER_ID;
        }
        ErrorCode error = checkMember(caller.memberId(), caller.groupInstanceId());
        if (error != ErrorCode.NONE) {
            return error;
        }
        if (caller.generationOrEpoch() != generation) {
            return ErrorCode.ILLEGAL_GENERATION;
        }
        return state == GroupState.COMPLETING_REBALANCE && !caller.inTransaction()
                ? ErrorCode.REBALANCE_IN_PROGRESS
                : ErrorCode.NONE;
    }

    @Override
    public void onCommit(String memberId, CoordinatorResult result) {
        ClassicMember member = members.get(memberId);
        if (member != null
                && (state == GroupState.STABLE || state == GroupState.PREPARING_REBALANCE)) {
            ClassicSessions.extend(this, member, result);
        }
    }

    @Override
    public void onCopiedCommit(CoordinatorResult result) {
        if (retentionStart() instanceof RetentionStart.Since) {
            stateSinceMs = result.nowMs();
            result.appendWithoutReplay(ClassicRecords.group(this, Map.of()));
        }
    }

    @Override
    public ErrorCode checkFetch(ClaimedMember caller) {
        return state == GroupState.DEAD ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE;
    }

    @Override
    public ErrorCode checkOffsetDelete() {
        return switch (state) {
            case DEAD -> ErrorCode.GROUP_ID_NOT_FOUND;
            case EMPTY -> ErrorCode.NONE;
            case STABLE, PREPARING_REBALANCE, COMPLETING_REBALANCE ->
                    CONSUMER_PROTOCOL_TYPE.equals(protocolType)
                            ? ErrorCode.NONE
                            : ErrorCode.NON_EMPTY_GROUP;
        };
    }

    @Override
    public ErrorCode checkDelete() {
        return switch (state) {
            case DEAD -> ErrorCode.GROUP_ID_NOT_FOUND;
            case EMPTY -> ErrorCode.NONE;
            case STABLE, PREPARING_REBALANCE, COMPLETING_REBALANCE -> ErrorCode.NON_EMPTY_GROUP;
        };
    }

    @Override
    public RetentionStart retentionStart() {
        if (protocolType == null) {
            return new RetentionStart.Commit();
        }
        if (isEmpty()) {
            return stateSinceMs == NO_TIMESTAMP
                    ? new RetentionStart.Commit()
                    : new RetentionStart.Since(stateSinceMs);
        }
        boolean subscriptionsAreKnown = subscribedTopics != null && state == GroupState.STABLE;
        return subscriptionsAreKnown ? new RetentionStart.Commit() : new RetentionStart.Never();
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return subscribedTopics == null
                ? CONSUMER_PROTOCOL_TYPE.equals(protocolType)
                : subscribedTopics.contains(topic);
    }

    @Override
    public Set<String> consumedTopics() {
        return subscribedTopics == null ? Set.of() : subscribedTopics;
    }

    @Override
    public List<CoordinatorRecord> tombstones() {
        return List.of(ClassicRecords.tombstone(groupId));
    }

    @Override
    public void onDelete(CoordinatorResult result) {
        result.cancel(new ClassicTimer.Join(groupId));
        result.cancel(new ClassicTimer.Sync(groupId));
        pendingJoin.forEach(id -> result.cancel(new ClassicTimer.Session(groupId, id)));
    }

    @Override
    public boolean expires() {
        return true;
    }

    private void updateProtocolCounts(ClassicMember member, int delta) {
        var names = new HashSet<String>();
        for (AssignmentProtocol protocol : member.joinOptions().protocols()) {
            if (names.add(protocol.name())) {
                membersByProtocol.merge(
                        protocol.name(),
                        delta,
                        (a, b) -> a + b == 0 ? null : Integer.valueOf(a + b));
            }
        }
    }
}
