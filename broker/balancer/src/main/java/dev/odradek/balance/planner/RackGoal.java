package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import java.util.ArrayList;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Spreads each partition over as many racks as it has replicas, or else over all racks.
final class RackGoal {
    private final Draft draft;
    private final Projection cluster;

    RackGoal(Draft draft) {
        this.draft = draft;
        cluster = draft.cluster;
    }

    void plan() {
        var staying = cluster.brokers(ProjectedBroker::stays);
        long racks = staying.stream().map(broker -> broker.rack).distinct().count();
        if (racks < 2) {
            return;
        }
        if (!draft.rules.areRacksComplete()) {
            // While racks are being introduced, the first broker with one would get every
            // partition.
            var without = staying.stream().filter(broker -> broker.rackName() == null).toList();
            draft.obstacles.add(
                    new Obstacle(
                            Goal.RACKS,
                            -1,
                            0,
                            true,
                            "Partitions are not spread over racks, because only some brokers have one. Set broker.rack on brokers "
                                    + Phrases.ids(without)
                                    + "."));
            return;
        }
        int[] narrow =
                draft.partitions
                        .all()
                        .filter(partition ->
                                !draft.rules.isPlanned(partition) && isNarrow(partition, racks))
                        .toArray();
        // Each move gains one rack, so the smallest partitions gain most per byte.
        for (int partition :
                PartitionTable.descending(narrow, each -> 1 / (1 + draft.partitions.bytes(each)))) {
            spread(partition, racks);
        }
    }

    private boolean isNarrow(int partition, long racks) {
        int start = cluster.start(partition);
        int end = cluster.end(partition);
        int distinct = 0;
        for (int position = start; position < end; position++) {
            int first = start;
            while (cluster.brokerAt(first).rack != cluster.brokerAt(position).rack) {
                first++;
            }
            distinct += first == position ? 1 : 0;
        }
        return distinct < Math.min(end - start, racks);
    }

    private void spread(int partition, long racks) {
        Hindrance hindrance = draft.rules.check(Goal.RACKS, partition);
        var copies = new ArrayList<Copy>();
        String reason = "";
        while (hindrance == null && isNarrow(partition, racks)) {
            ProjectedBroker source = redundant(partition);
            var choice =
                    source == null
                            ? new Placement.Choice(null, Hindrance.UNAVAILABLE)
                            : draft.placement.choose(Goal.RACKS, partition, source, false);
            ProjectedBroker target = choice.target();
            if (source == null || target == null) {
                hindrance = choice.hindrance();
            } else {
                copies.add(draft.placement.move(partition, source, target));
                reason =
                        "Rack "
                                + source.rackName()
                                + " has several replicas of the partition, and rack "
                                + target.rackName()
                                + " has none.";
            }
        }
        if (!copies.isEmpty()) {
            draft.schedule.reassign(Goal.RACKS, partition, copies, reason);
        }
        if (hindrance != null) {
            draft.obstacles.block(Goal.RACKS, -1, partition, hindrance);
        }
    }

    /// Returns the most loaded broker that shares its rack with another replica, and is not stalled
    /// if possible. A broker that is gone keeps its replica until [RebuildGoal] takes it.
    private @Nullable ProjectedBroker redundant(int partition) {
        return cluster.replicas(partition).stream()
                .filter(broker ->
                        !broker.isGone && !cluster.isInOfflineDirectory(partition, broker))
                .filter(broker -> draft.rules.othersIn(broker.rack, partition, broker) > 0)
                .max(
                        Comparator.comparing(draft.schedule::isStalled, Comparator.reverseOrder())
                                .thenComparingDouble(
                                        broker -> draft.placement.loadCost(partition, broker)))
                .orElse(null);
    }
}
