package dev.odradek.broker.console.cluster;

import dev.odradek.metadata.TopicsImage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What takes a look at every partition of the cluster to find out: done when somebody asks, and
/// again once topics have changed.
///
/// Thread-safe: whoever comes at the same time may find it out twice.
public final class FromTopics<T> {
    private final Function<TopicsImage, T> find;
    private volatile @Nullable Found<T> found;

    private record Found<T>(TopicsImage from, T result) {}

    /// @param find yields what is not changed any more
    public FromTopics(Function<TopicsImage, T> find) {
        this.find = find;
    }

    @SuppressWarnings("ReferenceEquality") // to compare all topics would take as long
    public T of(TopicsImage topics) {
        Found<T> known = found;
        if (known == null || known.from() != topics) {
            known = new Found<>(topics, find.apply(topics));
            found = known;
        }
        return known.result();
    }
}
