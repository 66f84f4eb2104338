package dev.odradek.broker.coordinator.hanging;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.TaskQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Runs checks of open transactions one after another, so that two never end the same transaction.
/// A check that throws is logged, and does not affect later checks.
@OwnedBy("its queue")
final class CheckQueue {
    private final TaskQueue queue;
    private final BugLog bugs;

    /// Completes when the most recently queued check has finished.
    private CompletableFuture<Void> lastCheck = CompletableFuture.allOf();

    CheckQueue(TaskQueue queue, BugLog bugs) {
        this.queue = queue;
        this.bugs = bugs;
    }

    /// Runs a check once all earlier checks have finished.
    void enqueue(Supplier<CompletableFuture<Void>> check) {
        lastCheck =
                lastCheck
                        .thenCompose(_ -> check.get())
                        .exceptionally(bug -> {
                            bugs.report("checking open transactions", bug);
                            return null;
                        });
    }

    /// Queues a check after `intervalMs`, and again that long after each run has finished or
    /// failed.
    void repeat(long intervalMs, Supplier<CompletableFuture<Void>> check) {
        queue.schedule(
                intervalMs,
                () -> {
                    enqueue(check);
                    enqueue(() -> {
                        repeat(intervalMs, check);
                        return CompletableFuture.allOf();
                    });
                });
    }
}
