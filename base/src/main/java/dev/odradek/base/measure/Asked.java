package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Facts that only their owner can tell, such as a coordinator's queue. He is asked when somebody
/// reads them; they are kept for a second, since metrics are read one after the other.
///
/// Threads: any that may wait for a second.
public final class Asked<T> implements Supplier<T> {
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WAIT_MS_MAX = 1_000;

    private final Clock clock;
    private final Supplier<CompletableFuture<T>> owner;

    // Guarded by the monitor.
    private T last;
    private long askedNanos;
    private boolean isAsked;

    /// @param none what is told before the owner has answered once
    public Asked(Clock clock, Supplier<CompletableFuture<T>> owner, T none) {
        this.clock = clock;
        this.owner = owner;
        this.last = none;
    }

    /// The newest facts, or those known last when the owner is busy or gone.
    @Override
    public synchronized T get() {
        long nowNanos = clock.nanoTime();
        if (isAsked && nowNanos - askedNanos < KEPT_NANOS) {
            return last;
        }
        try {
            last = owner.get().get(WAIT_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | CancellationException _) {
            // What was known stays.
        }
        isAsked = true;
        askedNanos = clock.nanoTime();
        return last;
    }
}
