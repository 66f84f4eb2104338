package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Long polling for the console: a page waits until there is something new to show, so that a
/// console left open costs an idle node almost nothing. Each detected change increments the
/// version.
///
/// Thread-safe: all state is guarded by this object's monitor. The futures of waiting requests are
/// completed outside the monitor.
public final class ChangeWatcher {
    /// The maximum wait. Proxies commonly time out a response after a minute.
    static final long WAIT_MS_MAX = 54_000;

    /// The maximum number of waiting requests, each of which holds a connection and counts against
    /// the console's request limit. Further requests return immediately.
    static final int WAITING_MAX = 16;

    /// The number of calls to [#tick] between checks for changes. A page that is not long polling
    /// refreshes at the same rate.
    static final int TICKS_PER_CHECK = 3;

    private final BooleanSupplier hasChanged;
    private final Clock clock;
    private final ArrayDeque<Wait> waiting = new ArrayDeque<>();
    private long version;
    private long ticks;

    private record Wait(long version, long deadlineNanos, CompletableFuture<Void> end) {}

    /// @param hasChanged reports a change since its previous call; called by one thread at a time,
    ///   and must not block
    public ChangeWatcher(BooleanSupplier hasChanged, Clock clock) {
        this.hasChanged = hasChanged;
        this.clock = clock;
    }

    /// Returns the current version; never negative.
    public synchronized long version() {
        if (hasChanged.getAsBoolean()) {
            version++;
        }
        return version;
    }

    /// Returns a future that completes at the first check that finds a version other than `seen`,
    /// or after [#WAIT_MS_MAX].
    public synchronized CompletableFuture<Void> after(long seen) {
        if (seen != version() || waiting.size() >= WAITING_MAX) {
            return CompletableFuture.completedFuture(null);
        }
        long deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS_MAX);
        var wait = new Wait(seen, deadlineNanos, new CompletableFuture<>());
        waiting.add(wait);
        return wait.end();
    }

    /// Whether a request is waiting for a change.
    public synchronized boolean isWatched() {
        return !waiting.isEmpty();
    }

    /// Completes the waits that are due. Call about once a second.
    public void tick() {
        if (!isCheckDue()) {
            return;
        }
        for (Wait due = pollDue(); due != null; due = pollDue()) {
            due.end().complete(null);
        }
    }

    private synchronized boolean isCheckDue() {
        return isWatched() && ++ticks % TICKS_PER_CHECK == 0;
    }

    /// Removes and returns the oldest wait if it is due, or returns null. Later waits need no
    /// check, because the oldest has both the oldest version and the earliest deadline.
    private synchronized @Nullable Wait pollDue() {
        Wait oldest = waiting.peek();
        boolean isDue =
                oldest != null
                        && (oldest.version() != version()
                                || clock.nanoTime() - oldest.deadlineNanos() >= 0);
        return isDue ? waiting.remove() : null;
    }
}
