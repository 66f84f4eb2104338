package dev.odradek.broker.coordinator;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.CommitWaiter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.wire.ErrorCode;
import java.util.concurrent.atomic.AtomicBoolean;

/// Waits for a transaction marker to be committed, but gives up if the log directory stalls.
/// Waiting longer would hold up the coordinator's other markers for this broker, which are queued
/// behind the response. The partition may also get another leader by the time of the retry.
///
/// Thread-safe.
final class StallAwareWaiter implements CommitWaiter {
    private static final long CHECK_MS = 1_000;

    private final TaskQueue loop;
    private final Partition partition;
    private final CommitWaiter waiter;
    private final AtomicBoolean isDone = new AtomicBoolean();

    StallAwareWaiter(TaskQueue loop, Partition partition, CommitWaiter waiter) {
        this.loop = loop;
        this.partition = partition;
        this.waiter = waiter;
    }

    @Override
    public void onComplete(ErrorCode error) {
        if (!isDone.getAndSet(true)) {
            waiter.onComplete(error);
        }
    }

    /// Stops waiting without notifying the waiter.
    void cancel() {
        isDone.set(true);
    }

    /// Polls for a stall until the outcome is known. On a stall, runs `abandon` and reports an
    /// error that every coordinator retries.
    void giveUpOnStall(Runnable abandon) {
        loop.schedule(
                CHECK_MS,
                () -> {
                    if (!isDone.get() && !partition.log().isStalled()) {
                        giveUpOnStall(abandon);
                    } else if (!isDone.getAndSet(true)) {
                        abandon.run();
                        waiter.onComplete(ErrorCode.REQUEST_TIMED_OUT);
                    }
                });
    }
}
