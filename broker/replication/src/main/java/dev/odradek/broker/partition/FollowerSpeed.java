package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.partition.DelaySample.Delay;

/// Decides whether one follower broker is slow, from its delays in all partitions of this leader.
///
/// A delay is *long* if it exceeds the threshold and five times the other followers' latency.
///
/// ```
///          a long delay reaches 1.5 s, or the median of five seconds is long
///   fast ---------------------------------------------------------------------> slow
///        <---------------------------------------------------------------------
///          neither for 30 s; doubled after each relapse, up to five minutes
/// ```
///
/// The median makes a follower slow only if it was also long in three of those seconds. Otherwise
/// one garbage collection would be enough when writes are rare.
@OwnedBy("the replication queue")
final class FollowerSpeed {
    static final long STALL_MS = 1_500;
    static final long RECOVERY_MS = 30_000;
    static final long RECOVERY_MS_MAX = 5 * 60_000;

    private static final int LATENCY_FACTOR = 5;
    private static final int WINDOW_SECONDS = 5;
    private static final int LONG_SECONDS_MIN = 3;
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final long brokerEpoch;
    private final ExponentialBackoff backoff = new ExponentialBackoff(RECOVERY_MS, RECOVERY_MS_MAX);
    // The number of long delays minus that of the others, by second. A median is long if the sum of
    // its seconds is positive, so no delay has to be stored.
    private final int[] excess = new int[WINDOW_SECONDS];
    private long lastSecond = NEVER;
    private long recoveryMs;
    private long slowUntilMs = NEVER;

    FollowerSpeed(long brokerEpoch) {
        this.brokerEpoch = brokerEpoch;
    }

    static boolean isLong(Delay delay, long thresholdMs) {
        return delay.delayMs() > Math.max(thresholdMs, LATENCY_FACTOR * delay.othersLatencyMs());
    }

    long brokerEpoch() {
        return brokerEpoch;
    }

    boolean isSlow(long nowMs) {
        return nowMs < slowUntilMs;
    }

    /// The time for which a slow follower must keep up.
    long recoveryMs() {
        return recoveryMs;
    }

    /// Adds a delay. One that is not final may be added repeatedly.
    void add(Delay delay, long thresholdMs, long nowMs) {
        boolean isLong = isLong(delay, thresholdMs);
        int slot = advanceTo(Math.floorDiv(nowMs, 1_000));
        if (delay.isFinal()) {
            excess[slot] += isLong ? 1 : -1;
        }
        if (isLong && (delay.delayMs() >= STALL_MS || isMedianLong(nowMs))) {
            if (nowMs - slowUntilMs > RECOVERY_MS_MAX) {
                backoff.onSuccess();
            }
            if (!isSlow(nowMs)) {
                recoveryMs = backoff.onFailure();
            }
            slowUntilMs = nowMs + recoveryMs;
        }
    }

    /// Forgets the seconds that have left the window, and returns the slot of the current one.
    private int advanceTo(long second) {
        for (long each = second; each > Math.max(lastSecond, second - WINDOW_SECONDS); each--) {
            excess[Math.floorMod(each, WINDOW_SECONDS)] = 0;
        }
        lastSecond = second;
        return Math.floorMod(second, WINDOW_SECONDS);
    }

    private boolean isMedianLong(long nowMs) {
        int sum = 0;
        int longSeconds = 0;
        for (int each : excess) {
            sum += each;
            longSeconds += each > 0 ? 1 : 0;
        }
        return sum > 0 && (longSeconds >= LONG_SECONDS_MIN || isSlow(nowMs));
    }
}
