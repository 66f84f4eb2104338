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

/// Gives each task to one member, and copies of its state to others, so that members keep what they
/// had and all have about the same number.
///
/// Who comes first among equals follows from the order of hash tables. They have the sizes of
/// Kafka's: after a coordinator moves between the two, nobody has to give up a task for nothing.
///
/// Source of the rules: Kafka 4.3.2 StickyTaskAssignor, ProcessState.
final class StickyTaskAssignor {
    /// @param before what the last assignment gave it
    record Member(String processId, Tasks before) {}

    /// How many tasks a member may take before others have as many. Whoever is full leaves the rest
    /// to be shared by the others.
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

        /// @param count of tasks that a member has now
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
            // Not computeIfAbsent(), which puts an entry before others in the same place.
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

    /// @param members at least one, by id
    /// @param subtopologies by id
    /// @param standbyReplicas wanted for each task with state; there are fewer where there are not
    ///   enough processes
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

    // Tasks to work on.

    private void assignActive(List<TaskId> tasks) {
        tasks.sort(BY_PARTITION);
        tasks.removeIf(task -> keepsActive(activeBefore.get(task), task));
        tasks.removeIf(task -> keepsActive(leastLoaded(standbyBefore.get(task), null), task));
        // Neighbours go to different processes.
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

    /// Of those who had a copy of a task's state, the one with the least to do.
    ///
    /// @param absent a task that its process must not have; null for any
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

    // Copies of state.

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

    /// Who had the task, or a copy of its state, gets a copy.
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

    /// @return false when every process has the task already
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
