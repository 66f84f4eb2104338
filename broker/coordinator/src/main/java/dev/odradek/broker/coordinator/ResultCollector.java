package dev.odradek.broker.coordinator;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Collects a fixed number of results from any threads and delivers them as one list in index
/// order.
final class ResultCollector<T> {
    private final T[] results;
    private final AtomicInteger missing;
    private final Consumer<List<T>> whenComplete;

    /// @param count the number of expected results; if 0, the empty list is delivered immediately
    @SuppressWarnings("unchecked") // only set() fills the array
    ResultCollector(int count, Consumer<List<T>> whenComplete) {
        this.results = (T[]) new Object[count];
        this.missing = new AtomicInteger(count);
        this.whenComplete = whenComplete;
        if (count == 0) {
            whenComplete.accept(List.of());
        }
    }

    /// Sets one result. Must be called once per index; the last call delivers the list.
    void set(int index, T result) {
        results[index] = result;
        if (missing.decrementAndGet() == 0) {
            whenComplete.accept(Arrays.asList(results));
        }
    }
}
