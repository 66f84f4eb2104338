package dev.odradek.broker.security.sasl;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The timeout for a client's initial authentication. Only time spent waiting for the client
/// counts, because after a restart thousands of clients authenticate at once and their tokens queue
/// for a worker thread.
@OwnedBy("the connection's event loop")
final class LoginDeadline {
    private final TaskQueue loop;
    private final Clock clock;
    private final Runnable onEnd;
    private long leftNanos;
    private long sinceNanos;
    private @Nullable ScheduledTask timer;

    /// @param onEnd run at most once, on the event loop
    LoginDeadline(TaskQueue loop, Clock clock, long leftMs, Runnable onEnd) {
        this.loop = loop;
        this.clock = clock;
        this.leftNanos = TimeUnit.MILLISECONDS.toNanos(leftMs);
        this.onEnd = onEnd;
    }

    /// Starts or resumes the timer, while the node waits for the client.
    void run() {
        if (timer == null) {
            sinceNanos = clock.nanoTime();
            long leftMs = TimeUnit.NANOSECONDS.toMillis(Math.max(0, leftNanos));
            timer = loop.schedule(leftMs, onEnd);
        }
    }

    /// Pauses the timer, while the client waits for the node or after authentication has finished.
    void pause() {
        ScheduledTask running = timer;
        if (running != null) {
            running.cancel();
            timer = null;
            leftNanos -= clock.nanoTime() - sinceNanos;
        }
    }
}
