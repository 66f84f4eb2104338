package dev.odradek.balance.planner;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds and rates brokers that have too many replicas of one topic.
final class TopicSpread {
    /// The penalty for each replica too many, as a fraction of a broker's mean number of replicas.
    /// It outweighs a share that is about 4% beyond its aim on both brokers.
    private static final double PENALTY = 0.15;

    private final Draft draft;
    private final PartitionTable partitions;
    private final TopicCounts counts;
    private final List<ProjectedBroker> brokers;

    /// The [Pressure] on each broker, for the topics that have been crowded.
    private final Map<Integer, double[]> pressures = new HashMap<>();

    private final double[] noPressure;

    TopicSpread(Draft draft, List<ProjectedBroker> brokers) {
        this.draft = draft;
        this.brokers = brokers;
        partitions = draft.partitions;
        counts = draft.cluster.topicCounts;
        noPressure = new double[draft.cluster.brokers.size()];
    }

    /// The replicas of one topic by broker. It is valid until the next move.
    record Spread(int[] counts, int limit, double[] pressure) {
        boolean isCrowded(ProjectedBroker broker) {
            return counts[broker.index] > limit;
        }

        double gainOfLeaving(ProjectedBroker source) {
            return penaltyOfLast(counts[source.index], source);
        }

        double gainOfJoining(ProjectedBroker target) {
            return -penaltyOfLast(counts[target.index] + 1, target);
        }

        /// Returns the penalty for the last of `count` replicas on the broker.
        private double penaltyOfLast(int count, ProjectedBroker broker) {
            double weight = Math.min(1, count - limit) + pressure[broker.index];
            return weight <= 0 ? 0 : weight * broker.replicas.fraction(PENALTY);
        }
    }

    Spread of(int topic) {
        return new Spread(
                counts.byBroker(topic), limit(topic), pressures.getOrDefault(topic, noPressure));
    }

    void adjustPressure(int topic) {
        Spread spread = of(topic);
        for (ProjectedBroker broker : brokers) {
            double old = spread.pressure[broker.index];
            if (old > 0 || spread.isCrowded(broker)) {
                pressures.computeIfAbsent(topic, _ -> noPressure.clone())[broker.index] =
                        Pressure.next(old, spread.counts[broker.index] - spread.limit);
            }
        }
    }

    void scalePressure(double factor) {
        pressures.values().forEach(each -> Arrays.setAll(each, i -> each[i] * factor));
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
