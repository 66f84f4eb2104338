package dev.odradek.broker.tier.lookup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.broker.tier.read.ReaderPool;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Passes lookups to the [ReaderPool] a few at a time, in order of arrival. A request for thousands
/// of partitions therefore neither overflows the pool's queue nor takes all threads from fetches.
///
/// Thread-safe.
final class LookupQueue {
    /// Lookups leave the queue when their callers time out, so only a flood of requests with long
    /// timeouts reaches this limit.
    static final int WAITING_MAX = 100_000;

    private final ReaderPool readers;
    private final IntSupplier runningMax;

    @GuardedBy("this")
    private final SequencedSet<Task<?>> waiting = new LinkedHashSet<>();

    @GuardedBy("this")
    private int running;

    /// A task that may block on the store.
    @FunctionalInterface
    interface Lookup<T> {
        /// @param isAbandoned whether the result is no longer needed
        T run(BooleanSupplier isAbandoned) throws StoreException;
    }

    private record Task<T>(Lookup<T> lookup, CompletableFuture<T> result) {}

    LookupQueue(ReaderPool readers, IntSupplier runningMax) {
        this.readers = readers;
        this.runningMax = runningMax;
    }

    /// @return a future that fails only with a [StoreException]. Canceling it abandons the lookup
    <T> CompletableFuture<T> submit(Lookup<T> lookup) {
        var task = new Task<>(lookup, new CompletableFuture<T>());
        if (!enqueue(task)) {
            return CompletableFuture.failedFuture(
                    new StoreException(
                            Kind.UNAVAILABLE,
                            WAITING_MAX + " lookups in remote storage are already queued"));
        }
        var _ = task.result().whenComplete((_, _) -> remove(task));
        startWaiting();
        return task.result();
    }

    private void startWaiting() {
        for (Task<?> next = admit(); next != null; next = admit()) {
            start(next);
        }
    }

    private <T> void start(Task<T> task) {
        CompletableFuture<T> read = readers.submit(() -> task.lookup().run(task.result()::isDone));
        // If the pool rejects a task, the caller's loop continues. Recursion could overflow the
        // stack.
        boolean isRejected = read.isDone();
        var _ =
                read.whenComplete((value, failure) -> {
                    onEnd();
                    if (failure == null) {
                        task.result().complete(value);
                    } else {
                        task.result().completeExceptionally(failure);
                    }
                    if (!isRejected) {
                        startWaiting();
                    }
                });
    }

    private synchronized boolean enqueue(Task<?> task) {
        return waiting.size() < WAITING_MAX && waiting.add(task);
    }

    private synchronized void remove(Task<?> task) {
        waiting.remove(task);
    }

    private synchronized @Nullable Task<?> admit() {
        if (waiting.isEmpty() || running >= runningMax.getAsInt()) {
            return null;
        }
        running++;
        return waiting.removeFirst();
    }

    private synchronized void onEnd() {
        running--;
    }
}
