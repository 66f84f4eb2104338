package dev.odradek.base.time;

/// Detects that a periodic task did not run on time, because its process was paused or starved of
/// CPU, or its queue was stalled. A task that judges other nodes by their silence must not count
/// such a time against them. Not thread-safe.
public final class PauseDetector {
    /// The longest interval at which the task may schedule its runs.
    public static final long INTERVAL_MS = 250;

    private static final long GAP_MS_MAX = 2 * INTERVAL_MS;

    private long lastRunMs = Long.MIN_VALUE;
    private long runningSinceMs;

    /// Records a run of the task, and returns the time for which it has run without a pause.
    public long onRun(long nowMs) {
        if (nowMs - GAP_MS_MAX > lastRunMs) {
            runningSinceMs = nowMs;
        }
        lastRunMs = nowMs;
        return nowMs - runningSinceMs;
    }
}
