package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import org.jspecify.annotations.Nullable;

/// A single timer for all acquisition locks of a share-partition. It fires no later than the expiry
/// of the earliest lock.
@OwnedBy("its share-partition's monitor")
final class LockTimer {
    private final ShareContext context;
    private final Runnable onExpiry;
    private @Nullable ScheduledTask task;
    private long firesAtMs;

    /// @param onExpiry runs on the timer queue, and must call [#onFired]
    LockTimer(ShareContext context, Runnable onExpiry) {
        this.context = context;
        this.onExpiry = onExpiry;
    }

    /// Makes the timer fire at `atMs` (monotonic) or earlier.
    void expireAt(long atMs) {
        if (task != null && firesAtMs <= atMs) {
            return;
        }
        cancel();
        firesAtMs = atMs;
        long delayMs = Math.max(0, atMs - context.clock().monotonicMs());
        task = context.timers().schedule(delayMs, onExpiry);
    }

    /// Makes the timer fire when the next lock expires, if any record is acquired.
    void expireNext(InFlightRecords records) {
        long nextMs = records.nextExpiryMs();
        if (nextMs != Long.MAX_VALUE) {
            expireAt(nextMs);
        }
    }

    void onFired() {
        task = null;
    }

    void cancel() {
        if (task != null) {
            task.cancel();
            task = null;
        }
    }
}
