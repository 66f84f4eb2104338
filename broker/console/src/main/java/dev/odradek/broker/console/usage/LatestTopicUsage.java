package dev.odradek.broker.console.usage;

import dev.odradek.metadata.TopicImage;
import java.util.Collection;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Holds the [TopicUsage] that pages show. Adding up 300,000 replicas takes longer than a page may,
/// so a large cluster's new results are added up on a worker, and pages show the previous sums
/// meanwhile.
///
/// Thread-safe: all state is guarded by this object's monitor. No method blocks.
final class LatestTopicUsage {
    /// A request can add up this many replicas itself, at about a microsecond each.
    static final int INLINE_REPLICAS_MAX = 20_000;

    private final Executor workers;
    private @Nullable TopicUsage shown;
    private boolean isSumming;

    LatestTopicUsage(Executor workers) {
        this.workers = workers;
    }

    /// Returns the usage for `results`, or an earlier one while a worker adds up `topics`.
    synchronized TopicUsage of(
            BrokerCache.Results<BrokerReplicas> results, Collection<TopicImage> topics) {
        TopicUsage known = shown;
        if (known != null && (isSumming || known.brokers().equals(results))) {
            return known;
        }
        var next = new TopicUsage(results);
        if (known == null || replicaCount(next) <= INLINE_REPLICAS_MAX) {
            shown = next;
            return next;
        }
        isSumming = true;
        workers.execute(() -> sum(next, topics));
        return known;
    }

    private void sum(TopicUsage next, Collection<TopicImage> topics) {
        try {
            // The usage keeps the sum of each topic.
            var _ = next.of(topics);
        } finally {
            show(next);
        }
    }

    private synchronized void show(TopicUsage next) {
        shown = next;
        isSumming = false;
    }

    /// The number of replicas in the usage that pages show.
    synchronized long replicaCount() {
        return shown == null ? 0 : replicaCount(shown);
    }

    private static long replicaCount(TopicUsage usage) {
        return usage.brokers().values().values().stream()
                .mapToLong(BrokerReplicas::replicaCount)
                .sum();
    }

    synchronized void clear() {
        shown = null;
    }
}
