package dev.odradek.balance;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Takes replicas off brokers that have too many of one topic, without making the brokers less
/// even. If a single move would, a replica of another topic moves the other way.
final class TopicSpread {
    private final Draft draft;
    private final Projection cluster;
    private final PartitionTable partitions;
    private final TopicCounts counts;
    private final List<ProjectedBroker> brokers;
    private final EveningMoves moves;

    TopicSpread(Draft draft, List<ProjectedBroker> brokers, EveningMoves moves) {
        this.draft = draft;
        this.brokers = brokers;
        this.moves = moves;
        cluster = draft.cluster;
        partitions = draft.partitions;
        counts = cluster.topicCounts;
    }

    /// Returns a sentence about a topic that is not spread, or null if all are.
    @Nullable String imbalance() {
        for (int topic = 0; topic < partitions.topicCount(); topic++) {
            var crowded = crowded(topic);
            if (!crowded.isEmpty()) {
                return describe(topic, crowded.getFirst());
            }
        }
        return null;
    }

    private String describe(int topic, ProjectedBroker broker) {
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

    private List<ProjectedBroker> crowded(int topic) {
        int first = partitions.firstOf(topic);
        int limit = counts.limit(topic, Math.max(1, brokers.size()));
        if (partitions.firstOf(topic + 1) - first <= limit) {
            return List.of();
        }
        var byBroker = new int[cluster.brokers.size()];
        counts.addTo(byBroker, topic);
        var crowded = brokers.stream().filter(broker -> byBroker[broker.index] > limit).toList();
        return crowded.isEmpty() || draft.rules.isExcluded(first) ? List.of() : crowded;
    }

    void plan(MovableReplicas movable) {
        for (int topic = 0; topic < partitions.topicCount() && mayContinue(movable); topic++) {
            for (ProjectedBroker source : crowded(topic)) {
                relieve(topic, source, movable);
            }
        }
    }

    private boolean mayContinue(MovableReplicas movable) {
        return !draft.schedule.isFull() && !movable.isExhausted();
    }

    private void relieve(int topic, ProjectedBroker source, MovableReplicas movable) {
        int limit = counts.limit(topic, brokers.size());
        int[] own =
                IntStream.range(partitions.firstOf(topic), partitions.firstOf(topic + 1))
                        .filter(partition ->
                                cluster.position(partition, source) >= 0
                                        && draft.rules.mayEvenOut(partition))
                        .toArray();
        for (int partition :
                PartitionTable.descending(own, each -> 1 / (1 + partitions.bytes(each)))) {
            if (counts.on(topic, source) <= limit || !mayContinue(movable)) {
                return;
            }
            movable.charge(brokers.size());
            var targets =
                    brokers.stream()
                            .filter(target ->
                                    counts.on(topic, target) < limit
                                            && moves.isPossible(partition, source, target))
                            .sorted(Comparator.comparingInt(target -> counts.on(topic, target)))
                            .toList();
            moveOrExchange(partition, source, targets, movable);
        }
    }

    private void moveOrExchange(
            int partition,
            ProjectedBroker source,
            List<ProjectedBroker> targets,
            MovableReplicas movable) {
        String reason = describe(partitions.topicOf(partition), source);
        for (ProjectedBroker target : targets) {
            if (moves.gain(partition, source, target) >= 0
                    && moves.keepsLeadersEven(partition, source, target)) {
                moves.move(partition, source, target, reason);
                return;
            }
        }
        for (ProjectedBroker target : targets) {
            var smallest =
                    Arrays.stream(moves.candidates(movable, target, source))
                            .filter(other -> mayExchange(partition, source, target, other))
                            .reduce((first, second) ->
                                    partitions.bytes(second) < partitions.bytes(first)
                                            ? second
                                            : first);
            if (smallest.isPresent()) {
                moves.exchange(partition, source, target, smallest.getAsInt(), reason);
                return;
            }
        }
    }

    private boolean mayExchange(
            int partition, ProjectedBroker source, ProjectedBroker target, int other) {
        int topic = partitions.topicOf(other);
        return moves.gain(partition, source, target, other) >= 0
                && counts.on(topic, source) < counts.limit(topic, brokers.size())
                && moves.keepLeadersEven(partition, source, target, other);
    }
}
