package dev.odradek.broker.console.cluster;

import dev.odradek.metadata.TopicsImage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Caches a value that takes a scan of every partition to compute. It is computed on demand, and
/// again after the topics have changed.
///
/// Thread-safe: concurrent callers may compute the value twice.
public final class FromTopics<T> {
    private final Function<TopicsImage, T> find;
    private volatile @Nullable Found<T> found;

    private record Found<T>(TopicsImage from, T result) {}

    /// @param find computes the value, which must not be modified afterwards
    public FromTopics(Function<TopicsImage, T> find) {
        this.find = find;
    }

    @SuppressWarnings("ReferenceEquality") // comparing all topics would take as long as recomputing
    public T of(TopicsImage topics) {
        Found<T> known = found;
        if (known == null || known.from() != topics) {
            known = new Found<>(topics, find.apply(topics));
            found = known;
        }
        return known.result();
    }
}
