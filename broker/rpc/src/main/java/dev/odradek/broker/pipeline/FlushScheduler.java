package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;

/// Combines the responses of one event loop iteration into one flush, and thus one system call.
@OwnedBy("the connection's event loop")
final class FlushScheduler {
    private final TaskQueue loop;
    private final Runnable flush;
    private final Runnable scheduledFlush = this::runScheduled;
    private boolean isReading;
    private boolean isSuspended;
    private boolean isNeeded;
    private boolean isScheduled;

    FlushScheduler(TaskQueue loop, Runnable flush) {
        this.loop = loop;
        this.flush = flush;
    }

    /// Whether the socket is being read. The end of the read flushes.
    boolean isReading() {
        return isReading;
    }

    void onReadStarted() {
        isReading = true;
    }

    void onReadComplete() {
        isReading = false;
        flushIfNeeded();
    }

    /// Sets whether [#request] only takes note, because the caller will [#settle] in this task.
    void suspend(boolean suspended) {
        isSuspended = suspended;
    }

    /// Requests a flush by the end of the iteration.
    void request() {
        isNeeded = true;
        if (!isReading && !isSuspended && !isScheduled) {
            isScheduled = loop.tryExecute(scheduledFlush);
        }
    }

    /// Performs a requested flush now, unless more responses may follow in this iteration.
    void settle(boolean expectsMore) {
        if (!expectsMore && !isReading) {
            flushIfNeeded();
        } else if (isNeeded) {
            request();
        }
    }

    private void runScheduled() {
        isScheduled = false;
        flushIfNeeded();
    }

    /// Flushes only if something was written, because with TLS even an empty flush has a cost.
    private void flushIfNeeded() {
        if (isNeeded) {
            isNeeded = false;
            flush.run();
        }
    }
}
