package dev.odradek.broker.net.frame;

import dev.odradek.base.check.OwnedBy;
import java.util.concurrent.TimeUnit;

/// Detects a client that has stalled in the middle of a request. A socket read only adds to a byte
/// count; timestamps are taken when the connection is checked, about once a second.
@OwnedBy("the connection's event loop")
final class SenderProgress {
    /// A request must grow by [#STEP_BYTES] within this time.
    static final long STEP_SECONDS = 30;

    static final int STEP_BYTES = 1024;

    /// How long a client may hold memory without sending while other connections are waiting for
    /// memory.
    static final long SILENT_SECONDS = 5;

    private long bytes;
    private long checkedBytes;
    private long lastProgressNanos;
    private long stepNanos;

    void received(int count) {
        bytes += count;
    }

    /// Resets the timers when a request starts, or when the broker resumes reading.
    void restart(long nowNanos) {
        bytes = 0;
        checkedBytes = 0;
        lastProgressNanos = nowNanos;
        stepNanos = nowNanos;
    }

    /// Records the bytes that have arrived since the last check.
    void check(long nowNanos) {
        if (bytes >= STEP_BYTES) {
            restart(nowNanos);
        } else if (bytes > checkedBytes) {
            checkedBytes = bytes;
            lastProgressNanos = nowNanos;
        }
    }

    boolean isStalled(long nowNanos) {
        return nowNanos - stepNanos > TimeUnit.SECONDS.toNanos(STEP_SECONDS);
    }

    boolean isSilent(long nowNanos) {
        return nowNanos - lastProgressNanos > TimeUnit.SECONDS.toNanos(SILENT_SECONDS);
    }
}
