package dev.odradek.broker.coordinator;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.ThreadCounts;
import java.util.ArrayList;
import java.util.List;

/// The task queues and loader threads of a coordinator's shards in one log directory. An append
/// blocks the shard's queue, so each log directory has its own queues and a stalled directory
/// blocks only its own shards. Threads start on first use.
final class ShardThreads {
    private static final int QUEUE_CAPACITY = 100_000;

    private final List<TaskQueue> queues = new ArrayList<>();
    private final WorkerPool loaders;

    /// @param ordinal the index of the log directory, in the coordinator's order of first use
    ShardThreads(
            CoordinatorRuntime.Definition<?> definition,
            int ordinal,
            Tasks tasks,
            CoordinatorMeters meters) {
        loaders =
                tasks.pool(
                        definition.name() + "-load",
                        ThreadCounts.shareOfMachine(tasks.processors()));
        for (int i = 0; i < definition.threads(); i++) {
            int number = ordinal * definition.threads() + i;
            queues.add(
                    tasks.queue(
                            definition.name() + "-" + number, QUEUE_CAPACITY, meters.addQueue()));
        }
    }

    TaskQueue queue(int partition) {
        return queues.get(partition % queues.size());
    }

    WorkerPool loaders() {
        return loaders;
    }

    void close() {
        queues.forEach(TaskQueue::close);
        loaders.close();
    }
}
