package dev.odradek.broker.mirror.compare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.task.TaskQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A loop whose body is asynchronous. Unlike a recursive chain of futures, it takes no memory for
/// the iterations that have ended.
final class AsyncLoop {
    private final BooleanSupplier condition;
    private final Supplier<CompletableFuture<?>> body;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    private AsyncLoop(BooleanSupplier condition, Supplier<CompletableFuture<?>> body) {
        this.condition = condition;
        this.body = body;
    }

    /// Runs `body` while `condition` holds, and fails if either fails.
    static CompletableFuture<Boolean> runWhile(
            BooleanSupplier condition, Supplier<CompletableFuture<?>> body) {
        var loop = new AsyncLoop(condition, body);
        loop.iterate();
        return loop.done;
    }

    /// Returns a future that completes on `loop` after a delay, or at once if that is 0.
    static CompletableFuture<Boolean> after(TaskQueue loop, long delayMs) {
        if (delayMs == 0) {
            return completedFuture(true);
        }
        var due = new CompletableFuture<Boolean>();
        loop.schedule(delayMs, () -> due.complete(true));
        return due;
    }

    private void iterate() {
        var _ =
                completedFuture(condition)
                        .thenCompose(holds ->
                                holds.getAsBoolean()
                                        ? body.get().thenApply(_ -> true)
                                        : completedFuture(false))
                        .whenComplete((continues, failure) -> {
                            if (failure != null) {
                                done.completeExceptionally(failure);
                            } else if (continues) {
                                iterate();
                            } else {
                                done.complete(true);
                            }
                        });
    }
}
