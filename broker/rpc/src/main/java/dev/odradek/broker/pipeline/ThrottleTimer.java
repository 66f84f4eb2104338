package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Times the throttle periods of one connection. If periods overlap, the one that ends last
/// applies. Source: KIP-219.
@OwnedBy("the connection's event loop")
final class ThrottleTimer {
    private final TaskQueue loop;
    private final Clock clock;
    private final Runnable onEnd;
    private @Nullable ScheduledTask timer;
    private long endNanos;

    ThrottleTimer(TaskQueue loop, Clock clock, Runnable onEnd) {
        this.loop = loop;
        this.clock = clock;
        this.onEnd = onEnd;
    }

    /// Ends the period no earlier than `timeMs` from now.
    void extend(int timeMs) {
        long requestedNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeMs);
        if (timer == null || requestedNanos - endNanos > 0) {
            cancel();
            endNanos = requestedNanos;
            timer = loop.schedule(timeMs, this::end);
        }
    }

    void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void end() {
        timer = null;
        onEnd.run();
    }
}
