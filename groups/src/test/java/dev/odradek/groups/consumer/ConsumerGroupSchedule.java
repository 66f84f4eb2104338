package dev.odradek.groups.consumer;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.ScenarioTopics;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs consumer protocol members that join, consume, commit, pause, crash and leave in random
/// order. Meanwhile topics gain partitions or are lost and restored, and the log is slow, fails, or
/// moves to another node. Each member acts on the last response it received, however stale.
final class ConsumerGroupSchedule {
    /// The invariants that must hold under any schedule.
    enum GroupInvariant implements NamedInvariant {
        /// No two members consider themselves the owner of a partition, among the members that
        /// cannot have timed out.
        ONE_OWNER,
        /// A partition is assigned to a new member only after it has been revoked. This is the
        /// coordinator's side of `ONE_OWNER`: its records never list a partition for two members.
        REVOKED_BEFORE_ASSIGNED,
        /// A committed offset never decreases or disappears.
        OFFSETS_GO_ON,
        /// Every request completes exactly once.
        ANSWERED_ONCE,
        /// Within [#SETTLE_MS] after the last fault, the group is stable and consumes all
        /// partitions.
        SETTLES
    }

    private static final int REBALANCE_MS = 20_000;
    private static final int SESSION_MS = GroupScenario.CONSUMER_TIMES.sessionTimeoutMs();
    private static final int HEARTBEAT_MS = GroupScenario.CONSUMER_TIMES.heartbeatIntervalMs();
    private static final int UNLOADED_RECORDS_MAX = 80;
    private static final int SETTLE_MS = 2 * SESSION_MS;

    private static final class Member {
        final int number;
        final @Nullable String instanceId;
        String memberId = "";
        int epoch;

        /// The partitions that the member consumes, with their positions.
        final Map<PartitionId, Long> owned = new HashMap<>();

        /// The last assignment received, or null once the member has applied it.
        @Nullable Set<PartitionId> assigned;

        /// The last assignment received, kept until the next one arrives.
        Set<PartitionId> target = Set.of();

        @Nullable CapturedResponse<ConsumerGroupHeartbeatResponse> heartbeat;

        /// The owned partitions when [#heartbeat] was sent.
        Set<PartitionId> reported = Set.of();

        /// Whether a response was lost, so that the next heartbeat must be a full one.
        boolean needsFullHeartbeat;

        /// Whether the member has yet to acknowledge its assignment. It reports its owned
        /// partitions in every heartbeat until then, and omits them afterwards.
        boolean needsAck;

        /// The send time of the first heartbeat since the last response. Timeouts count from this
        /// time, however late the next response arrives.
        long sentAtMs = Long.MAX_VALUE;

        /// The value of [#sentAtMs] for the last response.
        long lastAckedSentAtMs;

        /// The time since which the member has had partitions to revoke.
        long revokingSinceMs = Long.MAX_VALUE;

        Member(int number, @Nullable String instanceId) {
            this.number = number;
            this.instanceId = instanceId;
        }

        void reset() {
            epoch = 0;
            owned.clear();
            assigned = null;
            target = Set.of();
            heartbeat = null;
            revokingSinceMs = Long.MAX_VALUE;
            sentAtMs = Long.MAX_VALUE;
        }
    }

    private final Random random;

    /// Whether the coordinator moves often, and the cleaner overtakes each load.
    private final boolean isCompacted;

    private GroupScenario scenario = new GroupScenario();
    private final List<Member> members = new ArrayList<>();
    private final List<CapturedResponse<?>> responses = new ArrayList<>();
    private final Map<PartitionId, Long> committed = new HashMap<>();
    private final ReplayedGroup replayed = new ReplayedGroup();
    private int memberIdCount;

    /// The partition counts of the topics that the quorum has lost.
    private final Map<String, Integer> lostTopics = new HashMap<>();

    ConsumerGroupSchedule(long seed) {
        random = new Random(seed);
        isCompacted = seed % 2 == 0;
        for (int i = 0; i < 5; i++) {
            members.add(new Member(i, i % 3 == 0 ? "static-" + i : null));
        }
        scenario.topics().put("a", 4);
        scenario.topics().put("b", 3);
    }

    void run() {
        for (int i = 0; i < 400; i++) {
            step();
            members.forEach(this::handleResponse);
            check();
        }
        settle();
        scenario.shard().unload(scenario.nowMs());
        for (CapturedResponse<?> pending : responses) {
            require(
                    GroupInvariant.ANSWERED_ONCE,
                    pending.count() == 1,
                    "request completed " + pending.count() + " times");
        }
    }

    private long nowMs() {
        return scenario.nowMs();
    }

    private void step() {
        Member member = members.get(random.nextInt(members.size()));
        switch (random.nextInt(40)) {
            case 0 -> scenario.advance(random.nextInt(60_000));
            case 1, 2, 3, 4, 5, 6 -> scenario.advance(random.nextInt(HEARTBEAT_MS));
            case 7 -> leave(member);
            case 8 -> member.reset();
            case 9 -> scenario.setAutoCommit(random.nextInt(3) != 0);
            case 10 ->
                    scenario.failAppends(
                            random.nextInt(4) == 0 ? ErrorCode.NOT_ENOUGH_REPLICAS : null);
            case 11 -> scenario.failAppends(null);
            case 12 -> {
                if (isCompacted || random.nextInt(5) == 0) {
                    failover();
                }
            }
            case 13 -> changeTopics();
            case 14, 15, 16, 17, 18, 19, 20 -> applyAssignment(member);
            case 21, 22, 23, 24, 25 -> commit(member);
            default -> sendHeartbeat(member);
        }
    }

    private void changeTopics() {
        if (!lostTopics.isEmpty()) {
            restoreTopics();
            return;
        }
        String topic = random.nextBoolean() ? "a" : "b";
        int partitions = scenario.topics().view().partitionCount(ScenarioTopics.id(topic));
        switch (random.nextInt(10)) {
            case 0, 1 -> scenario.topics().put(topic, Math.min(partitions + 1, 10));
            case 2 -> {
                scenario.topics().lose(topic);
                lostTopics.put(topic, partitions);
            }
            default -> {}
        }
    }

    private void restoreTopics() {
        lostTopics.forEach(scenario.topics()::put);
        lostTopics.clear();
    }

    /// Whether the metadata lacks the topic, so that clients neither consume nor commit it.
    private boolean isLost(PartitionId partition) {
        return scenario.topics().view().nameOf(partition.topicId()) == null;
    }

    private void sendHeartbeat(Member member) {
        if (member.heartbeat != null) {
            return;
        }
        var request =
                new ConsumerGroupHeartbeatRequest()
                        .groupId("g")
                        .instanceId(member.instanceId)
                        .memberEpoch(member.epoch);
        if (member.epoch == 0 || member.needsFullHeartbeat) {
            request.rebalanceTimeoutMs(REBALANCE_MS).subscribedTopicNames(List.of("a", "b"));
        }
        if (member.epoch == 0) {
            member.memberId = "member-" + member.number + "-" + memberIdCount++;
            request.topicPartitions(List.of());
        } else if (member.needsFullHeartbeat || member.needsAck) {
            member.needsAck = member.assigned != null;
            var owned = new HashMap<String, ConsumerGroupHeartbeatRequest.TopicPartitions>();
            for (PartitionId partition : member.owned.keySet()) {
                owned.computeIfAbsent(
                                partition.topicId().toString(),
                                _ ->
                                        new ConsumerGroupHeartbeatRequest.TopicPartitions()
                                                .topicId(partition.topicId()))
                        .partitions()
                        .add(partition.partition());
            }
            request.topicPartitions(new ArrayList<>(owned.values()));
        }
        member.reported = Set.copyOf(member.owned.keySet());
        member.sentAtMs = Math.min(member.sentAtMs, nowMs());
        member.heartbeat =
                scenario.send(Apis.CONSUMER_GROUP_HEARTBEAT, 1, request.memberId(member.memberId));
        responses.add(member.heartbeat);
    }

    private void handleResponse(Member member) {
        CapturedResponse<ConsumerGroupHeartbeatResponse> pending = member.heartbeat;
        if (pending == null || !pending.isDone()) {
            return;
        }
        member.heartbeat = null;
        member.needsFullHeartbeat = pending.isFailed();
        if (pending.isFailed()) {
            return;
        }
        ConsumerGroupHeartbeatResponse response = pending.get();
        if (response.errorCode() != 0) {
            member.reset();
            return;
        }
        member.epoch = response.memberEpoch();
        member.lastAckedSentAtMs = member.sentAtMs;
        member.sentAtMs = Long.MAX_VALUE;
        if (response.assignment() != null) {
            var assigned = new HashSet<PartitionId>();
            response.assignment()
                    .topicPartitions()
                    .forEach(topic ->
                            topic.partitions()
                                    .forEach(p ->
                                            assigned.add(new PartitionId(topic.topicId(), p))));
            member.assigned = assigned;
            member.target = assigned;
            member.needsAck = true;
        }
        member.revokingSinceMs =
                member.target.containsAll(member.reported)
                        ? Long.MAX_VALUE
                        : Math.min(member.revokingSinceMs, member.lastAckedSentAtMs);
    }

    /// Applies the last assignment: first revokes partitions, then acquires new ones.
    private void applyAssignment(Member member) {
        Set<PartitionId> assigned = member.assigned;
        if (assigned == null || member.epoch == 0) {
            return;
        }
        if (!assigned.containsAll(member.owned.keySet())) {
            // If this is too late, the next heartbeat shows that the member was removed.
            member.owned.keySet().retainAll(assigned);
            return;
        }
        for (PartitionId partition : assigned) {
            if (!member.owned.containsKey(partition) && !isLost(partition)) {
                long offset = fetch(member, partition);
                if (offset >= 0) {
                    member.owned.put(partition, offset);
                }
            }
        }
        if (member.owned.keySet().containsAll(assigned)) {
            member.assigned = null;
        }
    }

    /// Returns the offset to start from, or -1 if the fetch fails or is still pending.
    private long fetch(Member member, PartitionId partition) {
        String topic = scenario.topics().view().nameOf(partition.topicId());
        var group =
                new OffsetFetchRequest.OffsetFetchRequestGroup()
                        .groupId("g")
                        .memberId(member.memberId)
                        .memberEpoch(member.epoch)
                        .topics(
                                new ArrayList<>(
                                        List.of(
                                                new OffsetFetchRequest.OffsetFetchRequestTopics()
                                                        .name(topic == null ? "" : topic)
                                                        .partitionIndexes(
                                                                List.of(partition.partition())))));
        CapturedResponse<OffsetFetchResponse> pending =
                scenario.send(
                        Apis.OFFSET_FETCH, 9, new OffsetFetchRequest().groups(List.of(group)));
        responses.add(pending);
        if (!pending.isDone() || pending.isFailed()) {
            return -1;
        }
        var fetched = pending.get().groups().getFirst();
        return fetched.errorCode() != 0
                ? -1
                : Math.max(
                        0, fetched.topics().getFirst().partitions().getFirst().committedOffset());
    }

    private void commit(Member member) {
        if (member.owned.isEmpty()) {
            return;
        }
        var partitions = List.copyOf(member.owned.keySet());
        PartitionId partition = partitions.get(random.nextInt(partitions.size()));
        if (isLost(partition)) {
            return;
        }
        // The rates differ, so that one stale commit can fall below the successor's first.
        long offset = member.owned.merge(partition, 1L << (2 * member.number), Long::sum);
        String name = scenario.topics().view().nameOf(partition.topicId());
        var topic =
                new OffsetCommitRequest.OffsetCommitRequestTopic()
                        .name(name == null ? "" : name)
                        .topicId(partition.topicId());
        topic.partitions()
                .add(
                        new OffsetCommitRequest.OffsetCommitRequestPartition()
                                .partitionIndex(partition.partition())
                                .committedOffset(offset));
        var request =
                new OffsetCommitRequest()
                        .groupId("g")
                        .memberId(member.memberId)
                        .groupInstanceId(member.instanceId)
                        .generationIdOrMemberEpoch(member.epoch);
        request.topics().add(topic);
        CapturedResponse<OffsetCommitResponse> pending =
                scenario.send(Apis.OFFSET_COMMIT, 9, request);
        responses.add(pending);
    }

    private void leave(Member member) {
        if (member.epoch > 0 && member.heartbeat == null) {
            responses.add(
                    scenario.send(
                            Apis.CONSUMER_GROUP_HEARTBEAT,
                            1,
                            new ConsumerGroupHeartbeatRequest()
                                    .groupId("g")
                                    .memberId(member.memberId)
                                    .instanceId(member.instanceId)
                                    .memberEpoch(member.instanceId == null ? -1 : -2)));
        }
        member.reset();
    }

    private void failover() {
        scenario.shard().unload(scenario.nowMs());
        scenario =
                isCompacted
                        ? scenario.failoverDuringCompaction(
                                Math.max(
                                        0,
                                        scenario.log().size()
                                                - random.nextInt(UNLOADED_RECORDS_MAX)))
                        : scenario.failover();
        for (Member member : members) {
            member.needsFullHeartbeat |= member.heartbeat != null;
            member.heartbeat = null;
        }
    }

    // Invariant checks.

    private void check() {
        var owners = new HashMap<PartitionId, Member>();
        for (Member member : members) {
            if (!Exemption.MEMBER_MAY_HAVE_EXPIRED.appliesIf(!isWithinTimeouts(member))) {
                for (PartitionId partition : member.owned.keySet()) {
                    Member other = owners.put(partition, member);
                    require(
                            GroupInvariant.ONE_OWNER,
                            other == null,
                            partition + " is owned by " + member.memberId + " and another member");
                }
            }
        }

        var assigned = new HashMap<PartitionId, String>();
        for (Object each : replayed.state(scenario.log()).values()) {
            if (each instanceof ConsumerMember member) {
                var all = new HashSet<>(member.current().assigned().keySet());
                all.addAll(member.current().revoking().keySet());
                for (PartitionId partition : all) {
                    String other = assigned.put(partition, member.memberId());
                    require(
                            GroupInvariant.REVOKED_BEFORE_ASSIGNED,
                            other == null,
                            partition + " is assigned to " + member.memberId() + " and " + other);
                }
            }
        }
        checkOffsets();
    }

    /// Whether neither the session timeout nor the rebalance timeout of the member can have
    /// expired.
    private boolean isWithinTimeouts(Member member) {
        // A response that has not arrived may have requested a revocation.
        long revokingSinceMs = Math.min(member.revokingSinceMs, member.sentAtMs);
        return nowMs() - member.lastAckedSentAtMs < SESSION_MS
                && (revokingSinceMs == Long.MAX_VALUE || nowMs() - revokingSinceMs < REBALANCE_MS);
    }

    private void checkOffsets() {
        CapturedResponse<OffsetFetchResponse> pending = scenario.sendOffsetFetch(null, false);
        responses.add(pending);
        if (!pending.isDone() || pending.isFailed()) {
            return;
        }
        var missing = new HashSet<>(committed.keySet());
        missing.removeIf(this::isLost);
        for (var topic : pending.get().groups().getFirst().topics()) {
            for (var partition : topic.partitions()) {
                var id =
                        new PartitionId(
                                ScenarioTopics.id(topic.name()), partition.partitionIndex());
                missing.remove(id);
                Long before = committed.put(id, partition.committedOffset());
                require(
                        GroupInvariant.OFFSETS_GO_ON,
                        before == null || before <= partition.committedOffset(),
                        "offset of "
                                + topic.name()
                                + " decreased from "
                                + before
                                + " to "
                                + partition);
            }
        }
        require(GroupInvariant.OFFSETS_GO_ON, missing.isEmpty(), "no offsets for " + missing);
    }

    private void settle() {
        restoreTopics();
        scenario.failAppends(null);
        scenario.setAutoCommit(true);
        for (int ms = 0; ms < SETTLE_MS; ms += HEARTBEAT_MS / 5) {
            scenario.advance(HEARTBEAT_MS / 5);
            for (Member member : members) {
                handleResponse(member);
                applyAssignment(member);
                sendHeartbeat(member);
                handleResponse(member);
            }
            check();
        }
        var owned = new HashSet<PartitionId>();
        members.forEach(member -> owned.addAll(member.owned.keySet()));
        var view = scenario.topics().view();
        int partitions = 0;
        for (String topic : view.names()) {
            partitions += view.partitionCount(view.idOf(topic));
        }
        String state = scenario.list(List.of(), List.of("consumer")).getFirst().groupState();
        require(
                GroupInvariant.SETTLES,
                state.equals("Stable") && owned.size() == partitions,
                state + ", " + owned.size() + " of " + partitions + " partitions are consumed");
    }

    private static void require(GroupInvariant invariant, boolean holds, String details) {
        ViolationException.check(holds, invariant, "%s", details);
    }
}
