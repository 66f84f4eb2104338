package dev.odradek.log.node;

import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The current flush window of one log directory: the time within which appended records reach the
/// disk. Background flushes run in rounds, half a window apart.
///
/// The window doubles until the last round would have met two goals:
///
/// - **Write amplification.** Flushing a log rewrites its last page and its inode, however little
///   was appended. This overhead should not exceed the bytes of the records plus a small allowance.
///   The overhead is estimated from the number of logs, so a single round is enough to determine
///   it.
/// - **Busy time.** The directory should spend at most a quarter of its time flushing.
///
/// A short burst or a single slow round changes nothing. The window shrinks once no round has
/// needed the current length for [#HOLD_MS].
///
/// The two goals protect a volume's IOPS. Disk statistics are not used, because they are not
/// portable and include other processes.
///
/// Not thread-safe: rounds must be reported one at a time. [#lengthMs] may be called from any
/// thread.
final class AdaptiveWindow {
    static final long HOLD_MS = 30_000;

    /// The estimated extra bytes written by flushing one log: its partly filled last page, and its
    /// share of inode tables, bitmaps and the journal.
    static final long OVERHEAD_BYTES_PER_LOG = 8 * 1024;

    private static final Logger log = LoggerFactory.getLogger(AdaptiveWindow.class);

    /// The rate of write overhead that is always acceptable. It equals flushing eight logs in every
    /// round of a one-second window.
    private static final double ALLOWED_BYTES_PER_MS = 8 * OVERHEAD_BYTES_PER_LOG / 500.0;

    /// The write overhead above the acceptable rate that is tolerated before the window grows.
    private static final double BURST_BYTES = 4 << 20;

    private static final int BUSY_ROUNDS_MIN = 3;
    private static final int PAUSE_PER_BUSY_TIME = 3;

    /// A flush that writes this many bytes per log is limited by disk bandwidth, so a longer window
    /// would only make the writes burstier.
    private static final double STREAMING_BYTES_PER_LOG = 4 << 20;

    private final Path directory;
    private final FlushWindow limits;
    private volatile long lengthMs;
    private double burstBytesLeft = BURST_BYTES;
    private int busyRounds;
    private long lastRoundMs;
    private long requiredAtMs;
    // The longest window that a round has required since `requiredAtMs`.
    private long requiredSinceMs;

    /// One round of background flushes.
    ///
    /// @param logCount the number of logs that had unflushed records
    /// @param bytes the size of those records
    /// @param gatheredMs the time during which they were appended
    /// @param durationMs the duration of the round
    record Round(int logCount, long bytes, long gatheredMs, long durationMs) {
        long overheadBytes() {
            return logCount * OVERHEAD_BYTES_PER_LOG;
        }

        double bytesPerMs() {
            return (double) bytes / Math.max(1, gatheredMs);
        }
    }

    AdaptiveWindow(Path directory, FlushWindow limits, long nowMs) {
        this.directory = directory;
        this.limits = limits;
        this.lengthMs = limits.lengthMs();
        this.lastRoundMs = nowMs;
    }

    long lengthMs() {
        return lengthMs;
    }

    /// Whether the window is longer than its minimum. Shrinking it takes further rounds, even if
    /// nothing is written.
    boolean isGrown() {
        return lengthMs > limits.lengthMs();
    }

    void adapt(Round round, long nowMs) {
        long forOverhead = windowWithPause(pauseForOverheadMs(round));
        long forBusyTime = windowWithPause(pauseForBusyTimeMs(round));
        boolean isBurstSpent = chargeOverhead(round, nowMs);
        busyRounds = forBusyTime > lengthMs ? busyRounds + 1 : 0;
        if (forOverhead > lengthMs && isBurstSpent) {
            change(forOverhead, nowMs, round, "to reduce write amplification");
        } else if (busyRounds >= BUSY_ROUNDS_MIN) {
            change(forBusyTime, nowMs, round, "because the disk is busy flushing");
        } else {
            shrinkIfDue(Math.max(forOverhead, forBusyTime), nowMs, round);
        }
    }

    private static double pauseForOverheadMs(Round round) {
        return round.overheadBytes() / (round.bytesPerMs() + ALLOWED_BYTES_PER_MS);
    }

    private static double pauseForBusyTimeMs(Round round) {
        if (round.bytes() == 0) {
            return 0;
        }
        double untilStreamingMs = round.logCount() * STREAMING_BYTES_PER_LOG / round.bytesPerMs();
        return Math.min((double) PAUSE_PER_BUSY_TIME * round.durationMs(), untilStreamingMs);
    }

    /// Returns the shortest window, within the limits, whose rounds are at least `pauseMs` apart.
    private long windowWithPause(double pauseMs) {
        long windowMs = limits.lengthMs();
        while (windowMs < 2 * pauseMs && windowMs < limits.lengthMsMax()) {
            windowMs = Math.clamp(2 * windowMs, 1, limits.lengthMsMax());
        }
        return windowMs;
    }

    /// @return whether the excess overhead of recent rounds has used up the burst allowance
    private boolean chargeOverhead(Round round, long nowMs) {
        double allowed = round.bytes() + ALLOWED_BYTES_PER_MS * (nowMs - lastRoundMs);
        lastRoundMs = nowMs;
        double left = Math.min(BURST_BYTES, burstBytesLeft + allowed) - round.overheadBytes();
        burstBytesLeft = Math.max(0, left);
        return left < 0;
    }

    private void shrinkIfDue(long requiredMs, long nowMs, Round round) {
        if (requiredMs >= lengthMs) {
            hold(nowMs);
            return;
        }
        requiredSinceMs = Math.max(requiredSinceMs, requiredMs);
        if (nowMs - requiredAtMs >= HOLD_MS) {
            change(requiredSinceMs, nowMs, round, "because flushing has become cheaper");
        }
    }

    private void hold(long nowMs) {
        requiredAtMs = nowMs;
        requiredSinceMs = 0;
    }

    private void change(long newLengthMs, long nowMs, Round round, String reason) {
        log.info(
                "Changed the background flush window of {} from {} ms to {} ms, {} (last flush:"
                        + " {} bytes, {} partitions, {} ms). Set odradek.flush.window.ms for a"
                        + " fixed window",
                directory,
                lengthMs,
                newLengthMs,
                reason,
                round.bytes(),
                round.logCount(),
                round.durationMs());
        lengthMs = newLengthMs;
        busyRounds = 0;
        hold(nowMs);
    }
}
