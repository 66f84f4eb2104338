package dev.odradek.broker.coordinator;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Waits for a number of results, from any threads, and passes them on as one list in their order.
final class ResultCollector<T> {
    private final T[] results;
    private final AtomicInteger missing;
    private final Consumer<List<T>> whenComplete;

    /// @param count how many results will come; with 0 the empty list is passed on at once
    @SuppressWarnings("unchecked") // only set() fills the array
    ResultCollector(int count, Consumer<List<T>> whenComplete) {
        this.results = (T[]) new Object[count];
        this.missing = new AtomicInteger(count);
        this.whenComplete = whenComplete;
        if (count == 0) {
            whenComplete.accept(List.of());
        }
    }

    /// Once for each index; the last one passes all on.
    void set(int index, T result) {
        results[index] = result;
        if (missing.decrementAndGet() == 0) {
            whenComplete.accept(Arrays.asList(results));
        }
    }
}
