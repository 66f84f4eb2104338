package dev.odradek.broker.simulation.planted;

import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The faulty replacement methods that [PlantedSlowBugs] plant.
public final class PlantedWaits {
    // A node creates the pools of its directories in order.
    private static @Nullable WorkerPool firstBackgroundPool;

    private PlantedWaits() {}

    public static void runAtOnce(TaskQueue loop, BlockingCall call) {
        call.run();
        call.complete();
    }

    public static WorkerPool sharedBackgroundPool(Tasks tasks, String name, IntSupplier threads) {
        if (name.equals("log-worker-1") && firstBackgroundPool != null) {
            return firstBackgroundPool;
        }
        WorkerPool pool = tasks.pool(name, threads);
        if (name.equals("log-worker-0")) {
            firstBackgroundPool = pool;
        }
        return pool;
    }

    public static WorkerPool sharedBackgroundPool(Tasks tasks, String name, int threads) {
        return sharedBackgroundPool(tasks, name, () -> threads);
    }

    public static boolean waitWithoutLimit(
            WorkerPool pool, Runnable task, long intervalMs, BooleanSupplier keepsWaiting) {
        return pool.runAndWait(task, intervalMs, () -> true);
    }

    public static boolean containsAnyDirectory(Set<?> set, Object element) {
        return element instanceof Path ? !set.isEmpty() : set.contains(element);
    }
}
