package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.heap.HeapCharge;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Bounds the time for which a closed connection holds memory. Closing is the usual way to recover
/// it, and no longer possible.
@OwnedBy("the connection's event loop")
final class CleanUpTimer {
    private final TaskQueue loop;
    private final OutstandingRequests<?> outstanding;
    private final RequestStarter starter;
    private boolean isScheduled;

    CleanUpTimer(TaskQueue loop, OutstandingRequests<?> outstanding, RequestStarter starter) {
        this.loop = loop;
        this.outstanding = outstanding;
        this.starter = starter;
    }

    /// Schedules a clean-up if the connection holds memory, unless one is pending.
    void schedule() {
        if (!isScheduled && (starter.hasWaiting() || outstanding.usesHeapBudgets())) {
            isScheduled = true;
            PendingResponse first = outstanding.first();
            loop.schedule(HeapCharge.SCARCE_MS_MAX, () -> cleanUp(first));
        }
    }

    /// Drops the requests behind one that may wait for days, as a JoinGroup can. Those behind an
    /// append are kept, because their producer may use acks=0.
    ///
    /// @param first the first outstanding request when the clean-up was scheduled
    private void cleanUp(@Nullable PendingResponse first) {
        isScheduled = false;
        outstanding.releaseHeap();
        if (starter.isFull() && Objects.equals(first, outstanding.first())) {
            starter.dropWaiting();
        }
        if (starter.hasWaiting()) {
            schedule();
        }
    }
}
