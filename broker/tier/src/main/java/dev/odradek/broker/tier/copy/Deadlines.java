package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import java.util.Comparator;
import java.util.TreeSet;

/// Runs tasks at wall-clock times, with one timer for all partitions. The timer fires at least once
/// per task interval while a deadline is pending, so it notices a jump of the clock.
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

    Deadlines(TierQueue queue, Clock clock, CopySettings settings) {
        this.queue = queue;
        this.clock = clock;
        this.settings = settings;
    }

    /// @param atMs the time in epoch ms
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
        long delayMs =
                Math.clamp(pending.first().atMs() - clock.wallMs(), 1, settings.intervalMs());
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
        while (!pending.isEmpty() && pending.first().atMs() <= nowMs) {
            pending.removeFirst().task().run();
        }
        scheduleTimer();
    }
}
