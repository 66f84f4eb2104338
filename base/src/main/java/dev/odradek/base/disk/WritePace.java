package dev.odradek.base.disk;

import dev.odradek.base.time.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Decides whether writes to a directory are too slow for an event loop's thread.
///
/// A directory is slow while a write is blocked, and for a second after a blocked write or a series
/// of late writes (see [#LATE_NANOS]). A single late write is ignored, because its thread may have
/// been descheduled.
///
/// Thread-safe and lock-free. On a fast directory no shared state is written.
final class WritePace {
    static final long SLOW_FOR_MS = 1000;
    static final int LATE_IN_A_ROW = 3;

    /// A write is late if it takes longer than this plus the time to write its bytes at 250 MB/s.
    private static final long LATE_NANOS =
            TimeUnit.MILLISECONDS.toNanos(DiskThresholds.LATE_WRITE_MS);

    private static final long NANOS_PER_BYTE = 4;

    private final Clock clock;
    private final AtomicInteger blocked = new AtomicInteger();
    private final AtomicInteger lateInARow = new AtomicInteger();
    private volatile boolean isSlow;
    private volatile long slowUntilMs;

    WritePace(Clock clock) {
        this.clock = clock;
    }

    boolean isSlow() {
        return isSlow && isStillSlow();
    }

    /// Records a write that returned after `nanos`.
    void recordWrite(int sizeBytes, long nanos) {
        if (nanos <= LATE_NANOS + sizeBytes * NANOS_PER_BYTE) {
            if (lateInARow.get() != 0) {
                lateInARow.set(0);
            }
        } else if (lateInARow.incrementAndGet() >= LATE_IN_A_ROW) {
            markSlow();
        }
    }

    /// Records a write that has not returned in time.
    void blocked() {
        blocked.incrementAndGet();
        markSlow();
    }

    /// Records that a blocked write has returned.
    void unblocked() {
        markSlow();
        blocked.decrementAndGet();
    }

    private void markSlow() {
        slowUntilMs = clock.monotonicMs() + SLOW_FOR_MS;
        isSlow = true;
    }

    private boolean isStillSlow() {
        if (hasReasonToBeSlow()) {
            return true;
        }
        isSlow = false;
        if (hasReasonToBeSlow()) {
            isSlow = true; // Another thread marked it slow concurrently.
        }
        return isSlow;
    }

    private boolean hasReasonToBeSlow() {
        return blocked.get() > 0 || clock.monotonicMs() < slowUntilMs;
    }
}
