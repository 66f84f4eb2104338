package dev.odradek.broker.mirror.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Gatherers;

/// Combines futures that complete on one event loop.
public final class Futures {
    private Futures() {}

    /// Starts a call for each item at once, and completes when all have.
    public static <T> CompletableFuture<?> all(
            Collection<T> items, Function<T, CompletableFuture<?>> call) {
        return CompletableFuture.allOf(
                items.stream().map(call).toArray(CompletableFuture<?>[]::new));
    }

    /// Runs a call for each batch of items, one after the other, until one fails.
    public static <T> CompletableFuture<?> inBatches(
            Collection<T> items, int size, Function<List<T>, CompletableFuture<?>> call) {
        CompletableFuture<?> done = completedFuture(true);
        for (List<T> batch : items.stream().gather(Gatherers.<T>windowFixed(size)).toList()) {
            done = done.thenCompose(_ -> call.apply(batch));
        }
        return done;
    }
}
