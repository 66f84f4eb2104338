package dev.odradek.broker.simulation.sequence;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.simulation.node.ClusterNode;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/// Delays the tasks of the pools that call plug-ins, or that do other work for requests. In a pool
/// with several threads, a later task can then overtake an earlier one. Blocking the workers would
/// have the same effect, but needs real threads, which makes a run several times slower.
record SlowWorkers(Tasks tasks, SplittableRandom random) implements Tasks {
    private static final Pattern SLOW_POOLS =
            Pattern.compile("authorizer|config-validation|request-worker|coordinator-background");
    private static final int DELAY_MS_MAX = 4;

    static void install(ClusterNode node, SplittableRandom random) {
        node.wrapTasks(tasks -> new SlowWorkers(tasks, random));
    }

    @Override
    public TaskQueue queue(String name, int capacity) {
        return tasks.queue(name, capacity);
    }

    @Override
    public WorkerPool pool(String name, int threads) {
        WorkerPool pool = tasks.pool(name, threads);
        if (!SLOW_POOLS.matcher(name).find()) {
            return pool;
        }
        TaskQueue timer = tasks.queue(name + "-delay", Integer.MAX_VALUE);
        return new WorkerPool() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public void execute(Runnable task) {
                timer.schedule(
                        threads == 1 ? DELAY_MS_MAX : random.nextInt(DELAY_MS_MAX),
                        () -> pool.tryExecute(task));
            }

            @Override
            public void close() {
                pool.close();
            }
        };
    }
}
