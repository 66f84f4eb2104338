package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient.CoordinatorCall;
import dev.odradek.broker.simulation.workload.group.StreamsApplication.Task;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The KIP-1071 protocol, as a thread of a Streams application uses it: the coordinator assigns
/// active and standby tasks. Half of the threads are static members. Warm-up tasks are omitted,
/// because no assignor produces them.
final class StreamsMembership implements GroupMember.Membership {
    private static final int JOINING = 0;
    private static final int LEAVING = -1;
    private static final int LEAVING_TEMPORARILY = -2;

    private final GroupMember member;
    private final StreamsApplication application;
    private final String memberId;
    private final StreamsApplication.Identity identity;
    private final int topologyEpoch;
    private int epoch = JOINING;
    private Map<Task, Role> tasks = Map.of();
    private Map<Task, Role> assigned = Map.of();
    private @Nullable Map<Task, Role> reported;
    private long sentMs;

    /// The role in which a thread owns a task.
    enum Role {
        ACTIVE,
        STANDBY
    }

    /// @param upgraded whether the thread's process has the newest topology
    StreamsMembership(
            GroupMember member, StreamsApplication application, Uuid memberId, boolean upgraded) {
        this.member = member;
        this.application = application;
        this.memberId = memberId.toString();
        this.identity = application.add(this, memberId.leastSignificantBits() % 2 == 0);
        this.topologyEpoch = application.epoch(upgraded);
    }

    @Override
    public String memberId() {
        return memberId;
    }

    @Override
    public int epoch() {
        return epoch;
    }

    StreamsApplication.Identity identity() {
        return identity;
    }

    String processId() {
        return identity.processId();
    }

    Map<Task, Role> tasks() {
        return tasks;
    }

    boolean isStopped() {
        return member.isStopped();
    }

    boolean isCertainlyMember() {
        return member.isCertainlyMember();
    }

    @Override
    public void begin() {
        heartbeat();
    }

    @Override
    public void leave() {
        epoch = identity.instanceId() == null ? LEAVING : LEAVING_TEMPORARILY;
        send(this::baseRequest, (_, _) -> {});
    }

    private void send(
            Supplier<StreamsGroupHeartbeatRequest> request,
            BiConsumer<ErrorCode, StreamsGroupHeartbeatResponse> onResponse) {
        member.sendToCoordinator(
                new CoordinatorCall<>(
                        Apis.STREAMS_GROUP_HEARTBEAT,
                        request,
                        StreamsGroupHeartbeatResponse::errorCode),
                onResponse);
    }

    private StreamsGroupHeartbeatRequest baseRequest() {
        return new StreamsGroupHeartbeatRequest()
                .groupId(member.groupId())
                .memberId(memberId)
                .instanceId(identity.instanceId())
                .memberEpoch(epoch);
    }

    private void heartbeat() {
        send(this::request, this::onResponse);
    }

    /// Includes the owned tasks unless the coordinator is known to have them.
    private StreamsGroupHeartbeatRequest request() {
        sentMs = member.nowMs();
        StreamsGroupHeartbeatRequest request = baseRequest();
        if (epoch == JOINING) {
            request.rebalanceTimeoutMs(GroupMember.REBALANCE_MS)
                    .processId(processId())
                    .topology(application.topology(topologyEpoch));
        }
        if (!tasks.equals(reported)) {
            request.activeTasks(ids(Role.ACTIVE))
                    .standbyTasks(ids(Role.STANDBY))
                    .warmupTasks(List.of());
        }
        // If this heartbeat gets no response, the next one includes the tasks again.
        reported = null;
        return request;
    }

    private List<TaskIds> ids(Role role) {
        Map<String, TaskIds> bySubtopology = new TreeMap<>();
        tasks.forEach((task, has) -> {
            if (has == role) {
                bySubtopology
                        .computeIfAbsent(task.subtopology(), id -> new TaskIds().subtopologyId(id))
                        .partitions()
                        .add(task.partition());
            }
        });
        return new ArrayList<>(bySubtopology.values());
    }

    private void onResponse(ErrorCode error, StreamsGroupHeartbeatResponse response) {
        if (error != ErrorCode.NONE) {
            member.onRejected(error);
            // The thread is no longer in the group, so it has lost all its tasks.
            member.revoke(member.held());
            tasks = Map.of();
            assigned = Map.of();
            epoch = JOINING;
            member.schedule(ClusterClient.BACKOFF_MS, this::heartbeat);
            return;
        }
        application.known();
        epoch = response.memberEpoch();
        reported = tasks;
        if (response.activeTasks() != null && response.standbyTasks() != null) {
            assigned = new TreeMap<>();
            assign(Role.ACTIVE, response.activeTasks());
            assign(Role.STANDBY, response.standbyTasks());
        }
        boolean keepsAll = assigned.entrySet().containsAll(tasks.entrySet());
        member.onRecognized(sentMs, keepsAll);
        if (keepsAll) {
            reconcile(response.heartbeatIntervalMs());
        } else {
            // A thread finishes its current work on a task before it revokes the task.
            member.scheduleAfterProcessing(() -> reconcile(0));
        }
    }

    private void assign(Role role, List<StreamsGroupHeartbeatResponse.TaskIds> ids) {
        for (var each : ids) {
            for (int partition : each.partitions()) {
                var task = new Task(each.subtopologyId(), partition);
                ViolationException.check(
                        assigned.put(task, role) == null,
                        StreamsApplication.ONCE_IN_A_PROCESS,
                        "%s is assigned to %s in two roles at once",
                        task,
                        this);
            }
        }
    }

    /// Revokes the tasks that are no longer assigned and takes the new ones. A task may also gain
    /// partitions.
    private void reconcile(int heartbeatMs) {
        Map<Task, Role> taken = new TreeMap<>(assigned);
        taken.entrySet().removeAll(tasks.entrySet());
        application.onAssigned(this, taken);
        boolean changed = !assigned.equals(tasks);
        tasks = assigned;
        Set<TopicPartition> read = new TreeSet<>();
        tasks.forEach((task, role) -> {
            if (role == Role.ACTIVE) {
                read.addAll(application.partitions(task));
            }
        });
        Set<TopicPartition> revoked = member.held();
        revoked.removeAll(read);
        member.revoke(revoked);
        member.take(read);
        member.schedule(changed ? 0 : heartbeatMs, this::heartbeat);
    }

    @Override
    public String toString() {
        return "%s (%s) with %s".formatted(memberId, identity, tasks);
    }
}
