package dev.odradek.balance.planner;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds and rates brokers that have too many replicas of one topic.
final class TopicSpread {
    /// The penalty for each replica too many, as a fraction of a broker's mean number of replicas.
    /// It outweighs a share that is about 1% beyond its aim on both brokers.
    private static final double PENALTY = 0.05;

    private final Draft draft;
    private final PartitionTable partitions;
    private final TopicCounts counts;
    private final List<ProjectedBroker> brokers;

    TopicSpread(Draft draft, List<ProjectedBroker> brokers) {
        this.draft = draft;
        this.brokers = brokers;
        partitions = draft.partitions;
        counts = draft.cluster.topicCounts;
    }

    /// The replicas of one topic by broker. It is valid until the next move.
    record Spread(int[] counts, int limit) {
        boolean isCrowded(ProjectedBroker broker) {
            return counts[broker.index] > limit;
        }

        double gainOfLeaving(ProjectedBroker source) {
            return isCrowded(source) ? source.replicas.fraction(PENALTY) : 0;
        }

        double gainOfJoining(ProjectedBroker target) {
            return counts[target.index] >= limit ? -target.replicas.fraction(PENALTY) : 0;
        }
    }

    Spread of(int topic) {
        return new Spread(counts.byBroker(topic), limit(topic));
    }

    private int limit(int topic) {
        return counts.limit(topic, Math.max(1, brokers.size()));
    }

    /// Returns a sentence about a topic that is not spread, or null if all are.
    @Nullable String imbalance() {
        for (int topic = 0; topic < partitions.topicCount(); topic++) {
            int first = partitions.firstOf(topic);
            if (partitions.firstOf(topic + 1) - first > limit(topic)) {
                var crowded = brokers.stream().filter(of(topic)::isCrowded).findFirst();
                if (crowded.isPresent() && !draft.rules.isExcluded(first)) {
                    return describe(topic, crowded.get());
                }
            }
        }
        return null;
    }

    String describe(int topic, ProjectedBroker broker) {
        return "Broker "
                + broker.id
                + " has "
                + counts.on(topic, broker)
                + " of the "
                + counts.total(topic)
                + " replicas of topic "
                + partitions.topicName(topic)
                + ".";
    }
}
