package dev.odradek.base.disk;

import dev.odradek.base.time.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Decides whether writes to a directory are too slow for an event loop's thread.
///
/// A directory is slow while a write is blocked, and for a second after a blocked write or a series
/// of late writes (see [#LATE_NANOS]). A single late write is ignored, because its thread may have
/// been descheduled. Overlapping ones count as one, because a garbage collection delays them all.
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
    private final AtomicLong lastLateEndNanos;
    private volatile boolean isSlow;
    private volatile long slowUntilMs = Long.MIN_VALUE;

    WritePace(Clock clock) {
        this.clock = clock;
        this.lastLateEndNanos = new AtomicLong(clock.nanoTime());
    }

    boolean isSlow() {
        return isSlow && isStillSlow();
    }

    /// Records the part of a write that may have waited for the disk.
    ///
    /// @return whether it was late
    boolean recordWrite(int sizeBytes, long startNanos, long endNanos) {
        if (endNanos - startNanos <= LATE_NANOS + sizeBytes * NANOS_PER_BYTE) {
            if (lateInARow.get() != 0) {
                lateInARow.set(0);
            }
            return false;
        }
        long previousEnd = lastLateEndNanos.get();
        if (startNanos - previousEnd >= 0
                && lastLateEndNanos.compareAndSet(previousEnd, endNanos)
                && lateInARow.incrementAndGet() >= LATE_IN_A_ROW) {
            markSlow();
        }
        return true;
    }

    /// Records a write that has not returned in time.
    void blocked() {
        blocked.incrementAndGet();
        isSlow = true;
    }

    /// Records that a blocked write has returned.
    ///
    /// @param wasLate false if it was busy computing instead
    void unblocked(boolean wasLate) {
        if (wasLate) {
            markSlow();
        }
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
