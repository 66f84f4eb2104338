package dev.odradek.broker.security.sasl;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The timeout for a client's initial authentication. Only the time spent waiting for the client
/// counts. After a restart, thousands of clients authenticate at once and their tokens queue for a
/// worker thread, and that delay must not make them time out.
@OwnedBy("the connection's event loop")
final class AuthenticationDeadline {
    private final TaskQueue loop;
    private final Clock clock;
    private final Runnable onTimeout;
    private long remainingNanos;
    private long sinceNanos;
    private @Nullable ScheduledTask timer;

    /// @param onTimeout run at most once, on the event loop
    AuthenticationDeadline(TaskQueue loop, Clock clock, long remainingMs, Runnable onTimeout) {
        this.loop = loop;
        this.clock = clock;
        this.remainingNanos = TimeUnit.MILLISECONDS.toNanos(remainingMs);
        this.onTimeout = onTimeout;
    }

    /// Starts or resumes the timer, while the node waits for the client.
    void resume() {
        if (timer == null) {
            sinceNanos = clock.nanoTime();
            long remainingMs = TimeUnit.NANOSECONDS.toMillis(Math.max(0, remainingNanos));
            timer = loop.schedule(remainingMs, onTimeout);
        }
    }

    /// Pauses the timer, while the client waits for the node or after authentication has finished.
    void pause() {
        ScheduledTask running = timer;
        if (running != null) {
            running.cancel();
            timer = null;
            remainingNanos -= clock.nanoTime() - sinceNanos;
        }
    }
}
