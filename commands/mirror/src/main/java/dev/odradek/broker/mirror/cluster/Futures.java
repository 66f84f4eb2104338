package dev.odradek.broker.mirror.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToIntFunction;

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
        return inBatches(items, _ -> 1, size, call);
    }

    /// @param limit the total weight of a batch, which only a batch of one item can exceed
    public static <T> CompletableFuture<?> inBatches(
            Collection<T> items,
            ToIntFunction<T> weight,
            int limit,
            Function<List<T>, CompletableFuture<?>> call) {
        var batches = new ArrayList<List<T>>();
        int total = 0;
        for (T item : items) {
            if (batches.isEmpty() || total + weight.applyAsInt(item) > limit) {
                batches.add(new ArrayList<>());
                total = 0;
            }
            batches.getLast().add(item);
            total += weight.applyAsInt(item);
        }
        CompletableFuture<?> done = completedFuture(true);
        for (List<T> batch : batches) {
            done = done.thenCompose(_ -> call.apply(batch));
        }
        return done;
    }
}
