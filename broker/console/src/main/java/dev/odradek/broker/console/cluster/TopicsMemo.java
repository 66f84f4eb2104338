package dev.odradek.broker.console.cluster;

import dev.odradek.metadata.TopicsImage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Caches a value that takes a scan of every partition to compute. It is computed on demand, and
/// again after the topics have changed.
///
/// Thread-safe: concurrent callers may compute the value twice.
public final class TopicsMemo<T> {
    private final Function<TopicsImage, T> compute;
    private volatile @Nullable Cached<T> cached;

    private record Cached<T>(TopicsImage from, T result) {}

    /// @param compute computes the value, which must not be modified afterwards
    public TopicsMemo(Function<TopicsImage, T> compute) {
        this.compute = compute;
    }

    @SuppressWarnings("ReferenceEquality") // comparing all topics would take as long as recomputing
    public T of(TopicsImage topics) {
        Cached<T> known = cached;
        if (known == null || known.from() != topics) {
            known = new Cached<>(topics, compute.apply(topics));
            cached = known;
        }
        return known.result();
    }
}
