package dev.odradek.sim;

import dev.odradek.base.task.WorkerPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A pool of [SimTasks].
final class SimPool extends SimLane implements WorkerPool {
    SimPool(SimProcess process, String name, int threads) {
        super(process, name, threads);
    }

    /// A caller that cannot block runs the task itself, and the task then cannot block either.
    @Override
    public boolean runAndWait(Runnable task, long intervalMs, BooleanSupplier keepsWaiting) {
        StartedTask caller = process.scheduler().runner().running();
        if (caller == null || !caller.canBlock()) {
            return WorkerPool.super.runAndWait(task, intervalMs, keepsWaiting);
        }
        var ended = new CompletableFuture<@Nullable RuntimeException>();
        execute(() -> {
            try {
                task.run();
                ended.complete(null);
            } catch (RuntimeException failure) {
                if (!ended.complete(failure)) {
                    throw failure;
                }
            }
            caller.wake();
        });
        do {
            process.scheduler()
                    .block(caller, ended::isDone, TimeUnit.MILLISECONDS.toNanos(intervalMs));
        } while (!ended.isDone() && keepsWaiting.getAsBoolean());
        if (ended.cancel(false)) {
            return false;
        }
        RuntimeException failure = ended.resultNow();
        if (failure != null) {
            throw failure;
        }
        return true;
    }

    @Override
    public void close() {
        finish(Long.MAX_VALUE);
    }

    @Override
    public void close(long timeoutMs) {
        finish(TimeUnit.MILLISECONDS.toNanos(timeoutMs));
    }
}
