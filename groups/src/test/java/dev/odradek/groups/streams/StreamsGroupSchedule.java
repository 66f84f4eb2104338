package dev.odradek.groups.streams;

import static dev.odradek.groups.streams.StreamsRequests.CHANGELOG;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.StreamsGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupMemberMetadataValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs stream threads that join, process, pause, crash and leave in random order, while the log is
/// slow, fails, or moves to another node. Each thread acts on the last response it received,
/// however stale.
final class StreamsGroupSchedule {
    /// The invariants that must hold under any schedule.
    enum GroupInvariant implements NamedInvariant {
        /// No two members have the same active task, among the members that cannot have timed out.
        ONE_WORKER,
        /// No process has a task twice, even as a standby, because its threads share a state
        /// directory.
        ONCE_IN_A_PROCESS,
        /// The log never has two members with the same instance ID.
        ONE_MEMBER_PER_INSTANCE,
        /// A static member that restarts in a stable group gets its tasks back without a rebalance.
        RESTART_KEEPS_TASKS,
        /// Every request completes exactly once.
        ANSWERED_ONCE,
        /// Within [#SETTLE_MS] after the last fault, the group is stable and each task has an
        /// active owner and a standby in another process.
        SETTLES
    }

    private static final int PARTITIONS = 5;
    private static final int SESSION_MS = 45_000;
    private static final int HEARTBEAT_MS = 5_000;
    private static final int REBALANCE_MS = 20_000;
    private static final int UNLOADED_RECORDS_MAX = 80;
    private static final int SETTLE_MS = 3 * SESSION_MS;

    private static final class Member {
        final int number;
        final String processId;
        final @Nullable String instanceId;
        String memberId = "";
        int epoch;
        TaskSet owned = TaskSet.NONE;

        /// The last assignment received.
        TaskSet assigned = TaskSet.NONE;

        /// The tasks last reported as owned, or null if they must be reported again.
        @Nullable TaskSet reported;

        /// The assigned tasks that the member reported as not owned, until a response confirms them
        /// or finds them closed.
        final Set<TaskId> unconfirmed = new HashSet<>();

        @Nullable CapturedResponse<StreamsGroupHeartbeatResponse> heartbeat;

        /// Whether [#heartbeat] reports the owned tasks. Like Kafka's client, the member reports
        /// them only after a change.
        boolean reportsTasks;

        /// The send time of the first heartbeat since the last response. Timeouts count from this
        /// time, however late the next response arrives.
        long sentAtMs = Long.MAX_VALUE;

        /// The value of [#sentAtMs] for the last response.
        long lastAckedSentAtMs;

        /// The time since which the coordinator may have been waiting for the member to acknowledge
        /// its assignment.
        long ackPendingSinceMs = Long.MAX_VALUE;

        Member(int number) {
            this.number = number;
            // Members 3 and 4 are static, and member 5 is a duplicate of member 4.
            int identity = Math.min(number, 4);
            processId = "process-" + identity % 3;
            instanceId = identity < 3 ? null : "instance-" + identity;
        }

        void reset() {
            epoch = 0;
            owned = TaskSet.NONE;
            assigned = TaskSet.NONE;
            reported = null;
            unconfirmed.clear();
            heartbeat = null;
            sentAtMs = Long.MAX_VALUE;
            ackPendingSinceMs = Long.MAX_VALUE;
        }
    }

    private final Random random;

    /// Whether the coordinator moves often, and the cleaner overtakes each load.
    private final boolean isCompacted;

    private final List<Member> members = new ArrayList<>();
    private final List<CapturedResponse<?>> responses = new ArrayList<>();
    private GroupScenario scenario = new GroupScenario();
    private int memberIdCount;

    /// The instance IDs by member ID, according to the first [#recordsChecked] records of the log.
    private final Map<String, String> instanceIds = new HashMap<>();

    private int recordsChecked;

    StreamsGroupSchedule(long seed) {
        random = new Random(seed);
        isCompacted = seed % 2 == 0;
        for (int i = 0; i < 6; i++) {
            members.add(new Member(i));
        }
        scenario.topics().put("words", PARTITIONS);
        scenario.topics().put(CHANGELOG, PARTITIONS);
        configure();
    }

    private void configure() {
        scenario.streams(
                GroupScenario.streamsSettings(0, 3_000, 1, TaskAssignor.STICKY, List.of()));
    }

    void run() {
        for (int i = 0; i < 400; i++) {
            step();
            members.forEach(this::handleResponse);
            check();
        }
        settle();
        restart(members.get(3));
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
            case 13, 14, 15, 16, 17, 18, 19, 20 -> applyAssignment(member);
            default -> sendHeartbeat(member);
        }
    }

    private void sendHeartbeat(Member member) {
        if (member.heartbeat != null) {
            return;
        }
        var request =
                new StreamsGroupHeartbeatRequest()
                        .groupId("g")
                        .instanceId(member.instanceId)
                        .memberEpoch(member.epoch);
        if (member.epoch == 0) {
            member.memberId = "member-" + member.number + "-" + memberIdCount++;
            request.rebalanceTimeoutMs(REBALANCE_MS)
                    .processId(member.processId)
                    .topology(StreamsRequests.counting())
                    // A restarted process has another address.
                    .userEndpoint(
                            new StreamsGroupHeartbeatRequest.Endpoint().host(member.memberId));
        }
        member.reportsTasks = !member.owned.equals(member.reported);
        if (member.reportsTasks) {
            request.activeTasks(taskIds(member.owned.active()))
                    .standbyTasks(taskIds(member.owned.standby()))
                    .warmupTasks(List.of());
            member.reported = member.owned;
            member.unconfirmed.addAll(difference(member.assigned, member.owned));
        }
        member.sentAtMs = Math.min(member.sentAtMs, nowMs());
        member.heartbeat =
                scenario.send(Apis.STREAMS_GROUP_HEARTBEAT, 0, request.memberId(member.memberId));
        responses.add(member.heartbeat);
    }

    private static List<TaskIds> taskIds(Set<TaskId> tasks) {
        var all = new ArrayList<TaskIds>();
        StreamsRecords.bySubtopology(tasks)
                .forEach((id, partitions) ->
                        all.add(new TaskIds().subtopologyId(id).partitions(partitions)));
        return all;
    }

    private void handleResponse(Member member) {
        CapturedResponse<StreamsGroupHeartbeatResponse> pending = member.heartbeat;
        if (pending == null || !pending.isDone()) {
            return;
        }
        member.heartbeat = null;
        if (pending.isFailed()) {
            member.reported = null;
            return;
        }
        StreamsGroupHeartbeatResponse response = pending.get();
        if (response.errorCode() != 0) {
            member.reset();
            return;
        }
        member.epoch = response.memberEpoch();
        member.lastAckedSentAtMs = member.sentAtMs;
        member.sentAtMs = Long.MAX_VALUE;
        if (response.activeTasks() != null && response.standbyTasks() != null) {
            member.assigned =
                    new TaskSet(
                            tasks(response.activeTasks()),
                            tasks(response.standbyTasks()),
                            Set.of());
        }
        member.unconfirmed.retainAll(difference(member.owned, member.assigned));
        if (response.activeTasks() != null) {
            member.ackPendingSinceMs = Math.min(member.ackPendingSinceMs, member.lastAckedSentAtMs);
        } else if (member.reportsTasks && member.assigned.equals(member.reported)) {
            member.ackPendingSinceMs = Long.MAX_VALUE;
        }
    }

    private static Set<TaskId> tasks(List<StreamsGroupHeartbeatResponse.TaskIds> all) {
        var tasks = new HashSet<TaskId>();
        all.forEach(each ->
                each.partitions().forEach(p -> tasks.add(new TaskId(each.subtopologyId(), p))));
        return tasks;
    }

    /// Returns the tasks of `some` that `others` lacks in the same role.
    private static List<TaskId> difference(TaskSet some, TaskSet others) {
        return Stream.concat(
                        some.active().stream().filter(task -> !others.active().contains(task)),
                        some.standby().stream().filter(task -> !others.standby().contains(task)))
                .toList();
    }

    /// Applies the last assignment.
    private static void applyAssignment(Member member) {
        if (member.epoch > 0) {
            member.owned = member.assigned;
        }
    }

    private void leave(Member member) {
        if (member.epoch > 0 && member.heartbeat == null) {
            responses.add(
                    scenario.send(
                            Apis.STREAMS_GROUP_HEARTBEAT,
                            0,
                            new StreamsGroupHeartbeatRequest()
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
        configure();
        for (Member member : members) {
            if (member.heartbeat != null) {
                member.heartbeat = null;
                member.reported = null;
            }
        }
    }

    // Invariant checks.

    private void check() {
        checkInstances();
        var workers = new HashMap<TaskId, Member>();
        var places = new HashSet<String>();
        for (Member member : members) {
            if (Exemption.MEMBER_MAY_HAVE_EXPIRED.appliesIf(!isWithinTimeouts(member))) {
                continue;
            }
            var all = new ArrayList<>(member.owned.active());
            all.addAll(member.owned.standby());
            all.removeIf(task ->
                    Exemption.TASK_STARTED_AFTER_REPORT.appliesIf(
                            member.unconfirmed.contains(task)));
            for (TaskId task : all) {
                require(
                        GroupInvariant.ONE_WORKER,
                        !member.owned.active().contains(task) || workers.put(task, member) == null,
                        task + " is active on " + member.memberId + " and another member");
                require(
                        GroupInvariant.ONCE_IN_A_PROCESS,
                        places.add(member.processId + " " + task),
                        member.processId + " has " + task + " twice");
            }
        }
    }

    private void checkInstances() {
        List<CoordinatorRecord> log = scenario.log();
        for (CoordinatorRecord record : log.subList(recordsChecked, log.size())) {
            if (record.key() instanceof StreamsGroupMemberMetadataKey key) {
                instanceIds.remove(key.memberId());
                if (record.value() instanceof StreamsGroupMemberMetadataValue value
                        && value.instanceId() instanceof String instanceId) {
                    require(
                            GroupInvariant.ONE_MEMBER_PER_INSTANCE,
                            !instanceIds.containsValue(instanceId),
                            key.memberId() + " is the second member with " + instanceId);
                    instanceIds.put(key.memberId(), instanceId);
                }
            }
        }
        recordsChecked = log.size();
    }

    private void restart(Member member) {
        TaskSet tasks = member.owned;
        int epoch = member.epoch;
        leave(member);
        sendHeartbeat(member);
        handleResponse(member);
        boolean hasTargets =
                scenario
                        .send(Apis.STREAMS_GROUP_DESCRIBE, 1, StreamsRequests.describeRequest())
                        .get()
                        .groups()
                        .getFirst()
                        .members()
                        .stream()
                        .allMatch(each -> each.assignment().equals(each.targetAssignment()));
        require(
                GroupInvariant.RESTART_KEEPS_TASKS,
                member.assigned.equals(tasks) && member.epoch == epoch && hasTargets,
                "%s in epoch %d became %s in epoch %d"
                        .formatted(tasks, epoch, member.assigned, member.epoch));
    }

    /// Whether neither the session timeout nor the rebalance timeout of the member can have
    /// expired.
    private boolean isWithinTimeouts(Member member) {
        // A response that has not arrived may have requested a revocation.
        long awaitedSinceMs = Math.min(member.ackPendingSinceMs, member.sentAtMs);
        return nowMs() - member.lastAckedSentAtMs < SESSION_MS
                && (awaitedSinceMs == Long.MAX_VALUE || nowMs() - awaitedSinceMs < REBALANCE_MS);
    }

    private void settle() {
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
        int active = 0;
        int standby = 0;
        for (Member member : members) {
            active += member.owned.active().size();
            standby += member.owned.standby().size();
        }
        String state = scenario.list(List.of(), List.of("streams")).getFirst().groupState();
        require(
                GroupInvariant.SETTLES,
                state.equals("Stable") && active == PARTITIONS && standby == PARTITIONS,
                state + ", " + active + " tasks and " + standby + " standbys of " + PARTITIONS);
    }

    private static void require(GroupInvariant invariant, boolean holds, String details) {
        ViolationException.check(holds, invariant, "%s", details);
    }
}
