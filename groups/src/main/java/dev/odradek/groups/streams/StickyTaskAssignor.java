package dev.odradek.groups.streams;

import dev.odradek.groups.streams.StreamsClient.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Assigns each active task to one member and its standby tasks to members in other processes.
/// Members keep their previous tasks where possible, and all get about the same number of tasks.
///
/// Ties are broken by hash table iteration order. The tables have the same capacities as Kafka's,
/// so moving a group between a Kafka coordinator and this one revokes no task needlessly.
///
/// Source of the rules: Kafka 4.4.0 StickyTaskAssignor, ProcessState.
final class StickyTaskAssignor {
    /// A member that has state of a task, as a standby or left on its disk.
    ///
    /// @param offset how far the member has restored the task
    private record StateHolder(Worker worker, boolean isStandby, long offset) {
        /// Standbys come first, and then the members with the least left to restore.
        static final Comparator<StateHolder> RANK =
                Comparator.comparing(StateHolder::isStandby)
                        .thenComparingLong(StateHolder::offset)
                        .reversed();
    }

    /// The maximum number of tasks per member. When a member reaches it, the quota is recomputed
    /// for the remaining tasks and members.
    private static final class Quota {
        private int tasks;
        private int members;
        private int perMember;

        Quota(int tasks, int members) {
            this.tasks = tasks;
            this.members = members;
            recompute();
        }

        private void recompute() {
            perMember = members == 0 ? 0 : Math.ceilDiv(tasks, members);
        }

        boolean hasRoom(Worker worker) {
            return worker.taskCount() < perMember;
        }

        /// @param count the number of tasks that the member has after an assignment
        void onAssigned(int count) {
            if (count == perMember) {
                tasks -= count;
                members--;
                recompute();
            }
        }
    }

    private static final Comparator<TaskId> BY_PARTITION =
            Comparator.comparingInt(TaskId::partition).thenComparing(TaskId::subtopologyId);

    private final int standbyReplicas;
    private final Quota activeQuota;
    private final Quota quota;
    private final Map<String, Worker> workers = new HashMap<>();
    private final Map<String, StreamsClient> clients;
    private final Map<TaskId, Worker> activeBefore = new HashMap<>();
    private final Map<TaskId, List<StateHolder>> stateHolders = new HashMap<>();

    private StickyTaskAssignor(AssignmentSpec spec) {
        Map<String, AssignmentSpec.Member> members = spec.members();
        standbyReplicas = spec.standbyReplicas();
        int active = 0;
        int all = 0;
        for (SubtopologyTasks subtopology : spec.subtopologies().values()) {
            active += subtopology.taskCount();
            all += subtopology.taskCount() * (subtopology.isStateful() ? 1 + standbyReplicas : 1);
        }
        activeQuota = new Quota(active, members.size());
        quota = new Quota(all, members.size());
        clients = new HashMap<>(members.size());
        members.forEach(this::addMember);
        stateHolders.values().forEach(holders -> holders.sort(StateHolder.RANK));
    }

    private void addMember(String memberId, AssignmentSpec.Member member) {
        Worker worker =
                clients.computeIfAbsent(member.processId(), _ -> new StreamsClient())
                        .addMember(memberId);
        workers.put(memberId, worker);
        member.assigned().active().forEach(task -> activeBefore.put(task, worker));
        Set<TaskId> standbys = member.assigned().standby();
        Map<TaskId, Long> offsets = member.offsets().offsets();
        var withState = new HashSet<>(standbys);
        withState.addAll(offsets.keySet());
        for (TaskId task : withState) {
            stateHolders
                    .computeIfAbsent(task, _ -> new ArrayList<>())
                    .add(
                            new StateHolder(
                                    worker,
                                    standbys.contains(task),
                                    offsets.getOrDefault(task, 0L)));
        }
    }

    /// Assigns fewer standbys than desired if there are not enough processes.
    ///
    /// @return the tasks of every member
    static Map<String, TaskSet> assign(AssignmentSpec spec) {
        var assignor = new StickyTaskAssignor(spec);
        assignor.assignActive(tasks(spec.subtopologies(), false));
        if (spec.standbyReplicas() > 0) {
            assignor.assignStandby(tasks(spec.subtopologies(), true));
        }
        var assigned = new HashMap<String, TaskSet>();
        assignor.workers.forEach((memberId, worker) -> assigned.put(memberId, worker.tasks()));
        return assigned;
    }

    private static List<TaskId> tasks(
            Map<String, SubtopologyTasks> subtopologies, boolean onlyStateful) {
        List<TaskId> tasks = new ArrayList<>();
        subtopologies.forEach((id, subtopology) -> {
            for (int i = 0;
                    i < subtopology.taskCount() && (subtopology.isStateful() || !onlyStateful);
                    i++) {
                tasks.add(new TaskId(id, i));
            }
        });
        return tasks;
    }

    // Active tasks

    private void assignActive(List<TaskId> tasks) {
        tasks.sort(BY_PARTITION);
        tasks.removeIf(task -> tryKeepActive(activeBefore.get(task), task));
        tasks.removeIf(task -> tryKeepActive(leastLoaded(stateHolders.get(task), null), task));
        // Assign the remaining tasks in task ID order, so that the tasks of one subtopology are
        // spread across processes.
        tasks.sort(null);
        PriorityQueue<StreamsClient> byLoad = clientsByLoad();
        for (TaskId task : tasks) {
            StreamsClient least = byLoad.remove();
            onActiveAssigned(least.assign(task, true));
            byLoad.add(least);
        }
    }

    private boolean tryKeepActive(@Nullable Worker before, TaskId task) {
        if (before == null || !activeQuota.hasRoom(before)) {
            return false;
        }
        onActiveAssigned(before.assign(task, true));
        return true;
    }

    private void onActiveAssigned(int count) {
        activeQuota.onAssigned(count);
        quota.onAssigned(count);
    }

    private PriorityQueue<StreamsClient> clientsByLoad() {
        var byLoad = new PriorityQueue<>(Comparator.comparingDouble(StreamsClient::load));
        byLoad.addAll(clients.values());
        return byLoad;
    }

    /// Returns the least loaded eligible member of `holders`, or null if none is eligible.
    ///
    /// @param holders the members that have state of the task, best first, or null for none
    /// @param absent a task that the member's process must not have, or null for no restriction
    private static @Nullable Worker leastLoaded(
            @Nullable List<StateHolder> holders, @Nullable TaskId absent) {
        if (holders == null) {
            return null;
        }
        Worker least = null;
        for (StateHolder holder : holders) {
            Worker worker = holder.worker();
            boolean isEligible = absent == null || !worker.client().has(absent);
            boolean hasLess =
                    least == null
                            || (worker.client().load() < least.client().load()
                                    && worker.taskCount() < least.taskCount());
            if (isEligible && hasLess) {
                least = worker;
            }
        }
        return least;
    }

    // Standby tasks

    private void assignStandby(List<TaskId> tasks) {
        tasks.sort(BY_PARTITION.reversed());
        var standbysLeft = new HashMap<TaskId, Integer>();
        for (TaskId task : tasks) {
            int left = standbyReplicas;
            while (left > 0 && tryKeepStandby(task)) {
                left--;
            }
            standbysLeft.put(task, left);
        }
        tasks.sort(Comparator.reverseOrder());
        PriorityQueue<StreamsClient> byLoad = clientsByLoad();
        for (TaskId task : tasks) {
            int left = standbysLeft.getOrDefault(task, 0);
            while (left > 0 && assignStandbyToLeastLoaded(task, byLoad)) {
                left--;
            }
        }
    }

    /// Tries to assign a standby to a member that ran the task or has its state.
    private boolean tryKeepStandby(TaskId task) {
        Worker active = activeBefore.get(task);
        if (active != null && !active.client().has(task) && quota.hasRoom(active)) {
            quota.onAssigned(active.assign(task, false));
            return true;
        }
        Worker standby = leastLoaded(stateHolders.get(task), task);
        if (standby != null && quota.hasRoom(standby)) {
            quota.onAssigned(standby.assign(task, false));
            return true;
        }
        return false;
    }

    /// @return false if every process already has the task
    private boolean assignStandbyToLeastLoaded(TaskId task, PriorityQueue<StreamsClient> byLoad) {
        var skipped = new ArrayDeque<StreamsClient>();
        StreamsClient least = byLoad.poll();
        while (least != null && least.has(task)) {
            skipped.push(least);
            least = byLoad.poll();
        }
        if (least != null) {
            quota.onAssigned(least.assign(task, false));
            byLoad.add(least);
        }
        byLoad.addAll(skipped);
        return least != null;
    }
}
