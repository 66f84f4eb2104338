package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Lets a page wait until there is something new to show, so that a console which was left open
/// costs a resting node next to nothing. Each change that is noticed makes a new version.
///
/// Thread-safe: all is behind this object's monitor, which is not held when a wait ends.
public final class Changes {
    /// Proxies commonly give up on an answer after a minute.
    static final long WAIT_MS_MAX = 54_000;

    /// Each keeps a connection and a place among the console's requests; further ones do not wait.
    static final int WAITING_MAX = 16;

    /// A page that does not wait asks as often.
    static final int TICKS_PER_LOOK = 3;

    private final BooleanSupplier hasChanged;
    private final Clock clock;
    private final ArrayDeque<Wait> waiting = new ArrayDeque<>();
    private long version;
    private long ticks;

    private record Wait(long version, long untilNanos, CompletableFuture<Void> end) {}

    /// @param hasChanged since it was asked last; asked by one thread at a time, and must not block
    public Changes(BooleanSupplier hasChanged, Clock clock) {
        this.hasChanged = hasChanged;
        this.clock = clock;
    }

    /// Of what there is now; never negative.
    public synchronized long version() {
        if (hasChanged.getAsBoolean()) {
            version++;
        }
        return version;
    }

    /// Completes at the first look that finds another version than `seen`, or [#WAIT_MS_MAX] gone.
    public synchronized CompletableFuture<Void> after(long seen) {
        if (seen != version() || waiting.size() >= WAITING_MAX) {
            return CompletableFuture.completedFuture(null);
        }
        long untilNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS_MAX);
        var wait = new Wait(seen, untilNanos, new CompletableFuture<>());
        waiting.add(wait);
        return wait.end();
    }

    /// Ends the waits that are over. To be called about once a second.
    public void tick() {
        if (!isTimeToLook()) {
            return;
        }
        for (Wait over = nextOver(); over != null; over = nextOver()) {
            over.end().complete(null);
        }
    }

    private synchronized boolean isTimeToLook() {
        return !waiting.isEmpty() && ++ticks % TICKS_PER_LOOK == 0;
    }

    /// The oldest is the first to be over, by its version and by its time.
    private synchronized @Nullable Wait nextOver() {
        Wait oldest = waiting.peek();
        boolean isOver =
                oldest != null
                        && (oldest.version() != version()
                                || clock.nanoTime() - oldest.untilNanos() >= 0);
        return isOver ? waiting.remove() : null;
    }
}
