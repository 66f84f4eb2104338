package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A one-time signal that a read from remote storage has made progress. Unlike with a future, a
/// listener can be removed, so fetches that expire during an outage leave nothing behind.
///
/// Thread-safe.
public final class RemoteWait {
    @GuardedBy("this")
    private final Set<Runnable> listeners = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean isSignaled;

    /// Runs `listener` on the signal, or at once if it has been given.
    ///
    /// @param listener may run under the reader's lock, so it must only hand off to another thread
    public void watch(Runnable listener) {
        synchronized (this) {
            if (!isSignaled) {
                listeners.add(listener);
                return;
            }
        }
        listener.run();
    }

    public synchronized void unwatch(Runnable listener) {
        listeners.remove(listener);
    }

    public synchronized boolean isWatched() {
        return !listeners.isEmpty();
    }

    public void signal() {
        List<Runnable> notified;
        synchronized (this) {
            isSignaled = true;
            notified = List.copyOf(listeners);
            listeners.clear();
        }
        notified.forEach(Runnable::run);
    }
}
