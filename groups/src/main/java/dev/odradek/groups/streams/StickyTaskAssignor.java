package dev.odradek.groups.streams;

import dev.odradek.groups.streams.ConfiguredTopology.Work;
import dev.odradek.groups.streams.StreamsClient.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Assigns each active task to one member and its standby tasks to others, so that members keep
/// their previous tasks where possible and all have about the same number.
///
/// Ties are broken by hash table iteration order. The tables have the same capacities as Kafka's,
/// so moving a group between a Kafka coordinator and this one revokes no task needlessly.
///
/// Source of the rules: Kafka 4.3.2 StickyTaskAssignor, ProcessState.
final class StickyTaskAssignor {
    /// @param before the member's tasks in the previous assignment
    record Member(String processId, Tasks before) {}

    /// The maximum number of tasks per member. When a member reaches it, the quota is recomputed
    /// for the remaining tasks and members.
    private static final class Quota {
        private int tasks;
        private int members;
        private int each;

        Quota(int tasks, int members) {
            this.tasks = tasks;
            this.members = members;
            share();
        }

        private void share() {
            each = members == 0 ? 0 : Math.ceilDiv(tasks, members);
        }

        boolean hasRoom(Worker worker) {
            return worker.taskCount() < each;
        }

        /// @param count the number of tasks that the member has after an assignment
        void took(int count) {
            if (count == each) {
                tasks -= count;
                members--;
                share();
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
            Map<String, Member> members, Map<String, Work> subtopologies, int standbyReplicas) {
        this.standbyReplicas = standbyReplicas;
        int active = 0;
        int all = 0;
        for (Work work : subtopologies.values()) {
            active += work.taskCount();
            all += work.taskCount() * (work.isStateful() ? 1 + standbyReplicas : 1);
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
    static Map<String, Tasks> assign(
            Map<String, Member> members, Map<String, Work> subtopologies, int standbyReplicas) {
        var assignor = new StickyTaskAssignor(members, subtopologies, standbyReplicas);
        assignor.assignActive(tasks(subtopologies, false));
        if (standbyReplicas > 0) {
            assignor.assignStandby(tasks(subtopologies, true));
        }
        var assigned = new HashMap<String, Tasks>();
        assignor.workers.forEach((memberId, worker) -> assigned.put(memberId, worker.tasks()));
        return assigned;
    }

    private static List<TaskId> tasks(Map<String, Work> subtopologies, boolean onlyStateful) {
        List<TaskId> tasks = new ArrayList<>();
        subtopologies.forEach((id, work) -> {
            for (int i = 0; i < work.taskCount() && (work.isStateful() || !onlyStateful); i++) {
                tasks.add(new TaskId(id, i));
            }
        });
        return tasks;
    }

    // Active tasks

    private void assignActive(List<TaskId> tasks) {
        tasks.sort(BY_PARTITION);
        tasks.removeIf(task -> keepsActive(activeBefore.get(task), task));
        tasks.removeIf(task -> keepsActive(leastLoaded(standbyBefore.get(task), null), task));
        // Adjacent tasks go to different processes.
        tasks.sort(null);
        PriorityQueue<StreamsClient> byLoad = clientsByLoad();
        for (TaskId task : tasks) {
            StreamsClient least = byLoad.remove();
            tookActive(least.take(task, true));
            byLoad.add(least);
        }
    }

    private boolean keepsActive(@Nullable Worker before, TaskId task) {
        if (before == null || !activeQuota.hasRoom(before)) {
            return false;
        }
        tookActive(before.take(task, true));
        return true;
    }

    private void tookActive(int count) {
        activeQuota.took(count);
        quota.took(count);
    }

    private PriorityQueue<StreamsClient> clientsByLoad() {
        var byLoad = new PriorityQueue<>(Comparator.comparingDouble(StreamsClient::load));
        byLoad.addAll(clients.values());
        return byLoad;
    }

    /// Returns the least loaded of the members that previously had a standby of a task.
    ///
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
        var copiesLeft = new HashMap<TaskId, Integer>();
        for (TaskId task : tasks) {
            int left = standbyReplicas;
            while (left > 0 && keepsState(task)) {
                left--;
            }
            copiesLeft.put(task, left);
        }
        tasks.sort(Comparator.reverseOrder());
        PriorityQueue<StreamsClient> byLoad = clientsByLoad();
        for (TaskId task : tasks) {
            int left = copiesLeft.getOrDefault(task, 0);
            while (left > 0 && copyToLeastLoaded(task, byLoad)) {
                left--;
            }
        }
    }

    /// Tries to assign a standby to a member that previously had the task as active or standby.
    private boolean keepsState(TaskId task) {
        Worker active = activeBefore.get(task);
        if (active != null && !active.client().has(task) && quota.hasRoom(active)) {
            quota.took(active.take(task, false));
            return true;
        }
        Worker standby = leastLoaded(standbyBefore.get(task), task);
        if (standby != null && quota.hasRoom(standby)) {
            quota.took(standby.take(task, false));
            return true;
        }
        return false;
    }

    /// @return false if every process already has the task
    private boolean copyToLeastLoaded(TaskId task, PriorityQueue<StreamsClient> byLoad) {
        var passedOver = new ArrayDeque<StreamsClient>();
        StreamsClient least = byLoad.poll();
        while (least != null && least.has(task)) {
            passedOver.push(least);
            least = byLoad.poll();
        }
        if (least != null) {
            quota.took(least.take(task, false));
            byLoad.add(least);
        }
        byLoad.addAll(passedOver);
        return least != null;
    }
}
