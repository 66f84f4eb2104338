package dev.odradek.broker.mirror.compare;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.Retry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Compares topics or groups again while they have a failure that a retry may clear, so that the
/// moment between a change on the source and its copy is not reported.
///
/// @param <T> the result for one topic or group
final class Settling<T> {
    private static final long INTERVAL_MS = 1_000;

    private final Retry retry;
    private final Function<T, List<ComparisonFinding>> findings;
    private final Function<Set<String>, CompletableFuture<Map<String, T>>> comparison;
    private final Map<String, T> results = new TreeMap<>();
    private final Set<String> unsettled = new TreeSet<>();

    /// @param retry repeats a comparison that fails as a whole
    /// @param comparison compares the given names again
    Settling(
            Retry retry,
            Function<T, List<ComparisonFinding>> findings,
            Function<Set<String>, CompletableFuture<Map<String, T>>> comparison) {
        this.retry = retry;
        this.findings = findings;
        this.comparison = comparison;
    }

    /// Returns the latest result for each name.
    CompletableFuture<Map<String, T>> run(Map<String, T> first, long durationMs) {
        update(first);
        Clock clock = retry.clock();
        long deadlineMs = clock.monotonicMs() + durationMs;
        return AsyncLoop.runWhile(
                        () -> !unsettled.isEmpty() && clock.monotonicMs() < deadlineMs,
                        this::compareAgain)
                .thenApply(_ -> results);
    }

    private CompletableFuture<?> compareAgain() {
        return AsyncLoop.after(retry.loop(), INTERVAL_MS)
                .thenCompose(_ -> retry.run(() -> comparison.apply(unsettled)))
                .thenAccept(this::update);
    }

    private void update(Map<String, T> latest) {
        unsettled.forEach(results::remove);
        unsettled.clear();
        latest.forEach((name, result) -> {
            results.put(name, result);
            if (findings.apply(result).stream().anyMatch(ComparisonFinding::isRetriableFailure)) {
                unsettled.add(name);
            }
        });
    }
}
