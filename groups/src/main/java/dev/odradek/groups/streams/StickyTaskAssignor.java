package dev.odradek.groups.streams;

import dev.odradek.groups.streams.ConfiguredTopology.SubtopologyTasks;
import dev.odradek.groups.streams.StreamsClient.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Assigns each active task to one member and its standby tasks to members in other processes.
/// Members keep their previous tasks where possible, and all get about the same number of tasks.
///
/// Ties are broken by hash table iteration order. The tables have the same capacities as Kafka's,
/// so moving a group between a Kafka coordinator and this one revokes no task needlessly.
///
/// Source of the rules: Kafka 4.3.2 StickyTaskAssignor, ProcessState.
final class StickyTaskAssignor {
    /// @param before the member's tasks in the previous assignment
    record Member(String processId, TaskSet before) {}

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
    private final Map<TaskId, List<Worker>> standbyBefore = new HashMap<>();

    private StickyTaskAssignor(
            Map<String, Member> members,
            Map<String, SubtopologyTasks> subtopologies,
            int standbyReplicas) {
        this.standbyReplicas = standbyReplicas;
        int active = 0;
        int all = 0;
        for (SubtopologyTasks subtopology : subtopologies.values()) {
            active += subtopology.taskCount();
            all += subtopology.taskCount() * (subtopology.isStateful() ? 1 + standbyReplicas : 1);
        }
        activeQuota = new Quota(active, members.size());
        quota = new Quota(all, members.size());
        clients = new HashMap<>(members.size());
        members.forEach((memberId, member) -> {
            // Avoid computeIfAbsent(), which inserts at the head of a bucket and so changes the
            // iteration order.
            var newClient = new StreamsClient();
            StreamsClient known = clients.putIfAbsent(member.processId(), newClient);
            Worker worker = (known == null ? newClient : known).addMember(memberId);
            workers.put(memberId, worker);
            member.before().active().forEach(task -> activeBefore.put(task, worker));
            for (TaskId task : member.before().standby()) {
                standbyBefore.computeIfAbsent(task, _ -> new ArrayList<>()).add(worker);
            }
        });
    }

    /// @param members at least one member, by ID
    /// @param subtopologies the subtopologies, by ID
    /// @param standbyReplicas the desired number of standbys per stateful task; fewer are assigned
    ///   if there are not enough processes
    /// @return the tasks of every member
    static Map<String, TaskSet> assign(
            Map<String, Member> members,
            Map<String, SubtopologyTasks> subtopologies,
            int standbyReplicas) {
        var assignor = new StickyTaskAssignor(members, subtopologies, standbyReplicas);
        assignor.assignActive(tasks(subtopologies, false));
        if (standbyReplicas > 0) {
            assignor.assignStandby(tasks(subtopologies, true));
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
        tasks.removeIf(task -> tryKeepActive(leastLoaded(standbyBefore.get(task), null), task));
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

    /// Returns the least loaded eligible member of `before`, or null if none is eligible.
    ///
    /// @param before the members that had a standby of the task in the previous assignment, or null
    ///   for none
    /// @param absent a task that the member's process must not have, or null for no restriction
    private static @Nullable Worker leastLoaded(
            @Nullable List<Worker> before, @Nullable TaskId absent) {
        if (before == null) {
            return null;
        }
        Worker least = null;
        for (Worker worker : before) {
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

    /// Tries to assign a standby to a member that previously had the task as active or standby.
    private boolean tryKeepStandby(TaskId task) {
        Worker active = activeBefore.get(task);
        if (active != null && !active.client().has(task) && quota.hasRoom(active)) {
            quota.onAssigned(active.assign(task, false));
            return true;
        }
        Worker standby = leastLoaded(standbyBefore.get(task), task);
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
