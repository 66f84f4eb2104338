package dev.odradek.balance;

import dev.odradek.metadata.BrokerRegistration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// Plans the moves that heal and balance a cluster.
public final class Planner {
    private static final int MAX_MOVES_PER_BROKER = 4;

    private Planner() {}

    /// Returns the plan for `input`. Equal inputs give equal plans.
    public static Plan plan(PlanInput input) {
        if (input.settings().mode() == BalancerMode.OFF) {
            return Plan.EMPTY;
        }
        var counts = new TreeMap<Integer, Integer>();
        var moving = new TreeMap<Integer, Integer>();
        for (var topic : input.image().topics().byName().values()) {
            for (var partition : topic.partitions().values()) {
                partition.replicas().forEach(id -> counts.merge(id, 1, Integer::sum));
                partition.addingReplicas().forEach(id -> moving.merge(id, 1, Integer::sum));
                partition.removingReplicas().forEach(id -> moving.merge(id, 1, Integer::sum));
            }
        }
        var ready = new ArrayList<Move>();
        for (var topic : input.image().topics().byName().values()) {
            topic.partitions()
                    .forEach((index, partition) -> {
                        List<Integer> from = partition.replicas();
                        int source =
                                from.stream()
                                        .filter(id -> mustLeave(input, id))
                                        .findFirst()
                                        .orElse(-1);
                        if (source < 0
                                || partition.isReassigning()
                                || !partition.hasLeader()
                                || moving.getOrDefault(source, 0) >= MAX_MOVES_PER_BROKER) {
                            return;
                        }
                        input.image().brokers().values().stream()
                                .filter(BrokerRegistration::isActive)
                                .map(BrokerRegistration::id)
                                .filter(id -> !from.contains(id) && !mustLeave(input, id))
                                .filter(id -> moving.getOrDefault(id, 0) < MAX_MOVES_PER_BROKER)
                                .min(Comparator.comparing(id -> counts.getOrDefault(id, 0)))
                                .ifPresent(target -> {
                                    counts.merge(target, 1, Integer::sum);
                                    moving.merge(target, 1, Integer::sum);
                                    moving.merge(source, 1, Integer::sum);
                                    var to = new ArrayList<>(from);
                                    to.set(from.indexOf(source), target);
                                    ready.add(
                                            new Move(
                                                    topic.name(),
                                                    new PartitionId(topic.id(), index),
                                                    partition.partitionEpoch(),
                                                    new Move.Replicas(from, to),
                                                    input.conditions()
                                                                    .fencedSinceMs()
                                                                    .containsKey(source)
                                                            ? Goal.REBUILD
                                                            : Goal.DRAIN,
                                                    -1,
                                                    "Broker "
                                                            + source
                                                            + " is dead or being drained."));
                                });
                    });
        }
        return new Plan(ready, List.of(), List.of(), input.memory());
    }

    private static boolean mustLeave(PlanInput input, int brokerId) {
        Long sinceMs = input.conditions().fencedSinceMs().get(brokerId);
        return input.settings().drain().contains(brokerId)
                || (sinceMs != null && input.nowMs() - sinceMs >= input.settings().deadMs());
    }
}
