package dev.odradek.groups.streams;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One process of an application during task assignment: its threads, which are the group's
/// members, and the tasks assigned to each so far.
final class StreamsClient {
    /// One member, which is a stream thread of the process.
    static final class Worker {
        private final StreamsClient client;
        private final Set<TaskId> active = new HashSet<>();
        private final Set<TaskId> standby = new HashSet<>();

        private Worker(StreamsClient client) {
            this.client = client;
        }

        StreamsClient client() {
            return client;
        }

        int taskCount() {
            return active.size() + standby.size();
        }

        TaskSet tasks() {
            return new TaskSet(active, standby, Set.of());
        }

        /// @return the member's task count after the assignment
        int assign(TaskId task, boolean isActive) {
            client.byLoad = null;
            return add(task, isActive);
        }

        private int add(TaskId task, boolean isActive) {
            (isActive ? active : standby).add(task);
            client.tasks.add(task);
            client.taskCount++;
            return taskCount();
        }
    }

    private final Map<String, Worker> workers = new HashMap<>();
    private final Set<TaskId> tasks = new HashSet<>();
    private int taskCount;

    /// The members, least loaded first. Reset to null when a task is assigned directly to a member.
    private @Nullable PriorityQueue<Worker> byLoad;

    Worker addMember(String memberId) {
        var worker = new Worker(this);
        workers.put(memberId, worker);
        return worker;
    }

    /// Returns the average number of tasks per member.
    double load() {
        return (double) taskCount / workers.size();
    }

    boolean has(TaskId task) {
        return tasks.contains(task);
    }

    /// Assigns a task to the member with the fewest tasks.
    ///
    /// @return that member's task count after the assignment
    int assign(TaskId task, boolean isActive) {
        if (byLoad == null) {
            byLoad = new PriorityQueue<>(Comparator.comparingInt(Worker::taskCount));
            byLoad.addAll(workers.values());
        }
        Worker least = byLoad.remove();
        int count = least.add(task, isActive);
        byLoad.add(least);
        return count;
    }
}
