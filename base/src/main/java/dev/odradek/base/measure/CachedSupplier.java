package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// A cached value that only its owner, such as a coordinator's task queue, can compute. A read
/// queries the owner. The result is cached for a second, because a scrape reads many metrics in
/// quick succession.
///
/// Thread-safe. A read may block for up to a second.
public final class CachedSupplier<T> implements Supplier<T> {
    private static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_MS = 1_000;

    private final Clock clock;
    private final Supplier<CompletableFuture<T>> owner;

    // Guarded by the monitor.
    private T last;
    private long queriedAtNanos;
    private boolean hasQueried;

    /// @param initialValue the value returned until the owner has first responded
    public CachedSupplier(Clock clock, Supplier<CompletableFuture<T>> owner, T initialValue) {
        this.clock = clock;
        this.owner = owner;
        this.last = initialValue;
    }

    /// Returns the current value, or the last known value if the owner is busy or closed.
    @Override
    public synchronized T get() {
        long nowNanos = clock.nanoTime();
        if (hasQueried && nowNanos - queriedAtNanos < TTL_NANOS) {
            return last;
        }
        try {
            last = owner.get().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | CancellationException _) {
            // Keep the last known value.
        }
        hasQueried = true;
        queriedAtNanos = clock.nanoTime();
        return last;
    }
}
