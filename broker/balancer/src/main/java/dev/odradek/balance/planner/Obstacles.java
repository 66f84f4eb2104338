package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the obstacles of a plan. Replicas that are blocked for the same reason form one.
final class Obstacles {
    private record Key(Goal goal, int brokerId, Hindrance hindrance) {}

    private static final class Tally {
        final int example;
        int partitions;

        Tally(int example) {
            this.example = example;
        }
    }

    private final PartitionTable partitions;
    private final List<Obstacle> obstacles = new ArrayList<>();
    private final Map<Key, Tally> blocked = new LinkedHashMap<>();

    Obstacles(PartitionTable partitions) {
        this.partitions = partitions;
    }

    void add(Obstacle obstacle) {
        obstacles.add(obstacle);
    }

    /// Records that `goal` cannot move the partition's replica off a broker, or -1 for any broker.
    void block(Goal goal, int brokerId, int partition, Hindrance hindrance) {
        blocked.computeIfAbsent(new Key(goal, brokerId, hindrance), _ -> new Tally(partition))
                .partitions++;
    }

    /// Returns all obstacles, those of the most important goal first.
    List<Obstacle> toList() {
        var all = new ArrayList<>(obstacles);
        blocked.forEach((key, tally) -> all.add(explain(key, tally)));
        all.sort(Comparator.comparing(Obstacle::goal).thenComparingInt(Obstacle::brokerId));
        return all;
    }

    /// Returns the obstacles of `goal` for replicas that no broker can take, now or by waiting.
    List<Obstacle> permanent(Goal goal) {
        return blocked.entrySet().stream()
                .filter(each ->
                        each.getKey().goal() == goal && each.getKey().hindrance().isPermanent())
                .map(each -> explain(each.getKey(), each.getValue()))
                .toList();
    }

    private Obstacle explain(Key key, Tally tally) {
        String example = partitions.name(tally.example);
        String subject =
                tally.partitions == 1
                        ? example
                        : example
                                + " and "
                                + Phrases.count(tally.partitions - 1, "other partition");
        String task =
                switch (key.goal()) {
                    case REBUILD -> "rebuild broker " + key.brokerId() + "'s replica of " + subject;
                    case RACKS -> "spread " + subject + " over more racks";
                    default -> "move " + subject + " off broker " + key.brokerId();
                };
        String alternative =
                key.goal() == Goal.REBUILD && key.hindrance().isPermanent()
                        ? " Alternatively, repair broker " + key.brokerId() + " and restart it."
                        : "";
        return new Obstacle(
                key.goal(),
                key.brokerId(),
                tally.partitions,
                key.hindrance().needsOperator,
                "Cannot " + task + ": " + key.hindrance().explanation + alternative);
    }
}
