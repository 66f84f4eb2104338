package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import java.util.Comparator;
import java.util.TreeSet;

/// Runs tasks at wall-clock times, with one timer for all partitions. The timer fires at least once
/// per task interval while a deadline is pending, so it notices a jump of the clock. If the clock
/// was set back, all tasks run early, so that their owners can compute the deadlines again.
@OwnedBy("the tier queue")
final class Deadlines {
    record Deadline(long atMs, long sequence, Runnable task) {}

    private final TierQueue queue;
    private final Clock clock;
    private final CopySettings settings;
    private final TreeSet<Deadline> pending =
            new TreeSet<>(
                    Comparator.comparingLong(Deadline::atMs).thenComparingLong(Deadline::sequence));
    private long sequence;
    // The monotonic time of the earliest timer that is known to be scheduled.
    private long timerAtMs = Long.MAX_VALUE;
    // The highest wall-clock time seen since the timer last fired.
    private long latestMs;

    Deadlines(TierQueue queue, Clock clock, CopySettings settings) {
        this.queue = queue;
        this.clock = clock;
        this.settings = settings;
    }

    /// @param atMs the time in epoch ms
    /// @param task must not call this method directly
    Deadline add(long atMs, Runnable task) {
        var deadline = new Deadline(atMs, sequence++, task);
        pending.add(deadline);
        scheduleTimer();
        return deadline;
    }

    void cancel(Deadline deadline) {
        pending.remove(deadline);
    }

    private void scheduleTimer() {
        if (pending.isEmpty()) {
            return;
        }
        long nowMs = clock.wallMs();
        latestMs = Math.max(latestMs, nowMs);
        long delayMs = Math.clamp(pending.first().atMs() - nowMs, 1, settings.intervalMs());
        long atMs = clock.monotonicMs() + delayMs;
        if (atMs < timerAtMs) {
            timerAtMs = atMs;
            queue.schedule(delayMs, () -> onTimer(atMs));
        }
    }

    private void onTimer(long atMs) {
        if (atMs != timerAtMs) {
            return;
        }
        timerAtMs = Long.MAX_VALUE;
        long nowMs = clock.wallMs();
        boolean wasSetBack = nowMs < latestMs;
        latestMs = nowMs;
        while (!pending.isEmpty() && (wasSetBack || pending.first().atMs() <= nowMs)) {
            pending.removeFirst().task().run();
        }
        scheduleTimer();
    }
}
