package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/// Empties the running brokers in `odradek.balancer.drain`: their leaderships first, which costs
/// nothing, and then their replicas. [RebuildGoal] empties those that are down.
final class DrainGoal {
    private final Draft draft;
    private final Projection cluster;
    private final PartitionTable partitions;
    private final List<Obstacle> objections = new ArrayList<>();

    DrainGoal(Draft draft) {
        this.draft = draft;
        cluster = draft.cluster;
        partitions = draft.partitions;
    }

    /// Plans the whole drain, since only that shows whether there is room for it.
    ///
    /// @return the reasons why the drain is impossible. If there are any, the draft may contain a
    ///   part of it and must be discarded.
    List<Obstacle> plan() {
        checkBrokerIds();
        if (cluster.brokers.stream().noneMatch(DrainGoal::isSource)) {
            return objections;
        }
        int[] affected =
                partitions
                        .all()
                        .filter(partition -> cluster.hasReplica(partition, DrainGoal::isSource))
                        .toArray();
        checkReplicationFactors(affected);
        if (!objections.isEmpty()) {
            return objections;
        }
        Redirection.plan(
                draft, Goal.DRAIN, (_, broker) -> isSource(broker) ? reason(broker) : null);
        int[] bySize =
                PartitionTable.descending(
                        Arrays.stream(affected)
                                .filter(partition -> !draft.rules.isPlanned(partition))
                                .toArray(),
                        partitions::bytes);
        // An exported plan is executed once, so it moves leadership and replica together.
        if (cluster.input.settings().mode().acts()) {
            Arrays.stream(bySize).forEach(this::moveLeader);
        }
        Arrays.stream(bySize).forEach(this::moveReplicas);
        return draft.obstacles.permanent(Goal.DRAIN).stream().map(DrainGoal::asObjection).toList();
    }

    private static boolean isSource(ProjectedBroker broker) {
        return broker.isDraining && !broker.isGone;
    }

    private static String reason(ProjectedBroker broker) {
        return "Broker " + broker.id + " is being drained.";
    }

    private void checkBrokerIds() {
        var unknown = new TreeSet<>(cluster.input.settings().drain());
        cluster.brokers.forEach(broker -> unknown.remove(broker.id));
        for (int id : unknown) {
            object(
                    id,
                    0,
                    "Broker "
                            + id
                            + " in odradek.balancer.drain is not registered and has no replicas. Correct the ID, or remove it from the setting.");
        }
    }

    private void checkReplicationFactors(int[] affected) {
        int remaining = cluster.brokers(ProjectedBroker::stays).size();
        int[] tooWide =
                Arrays.stream(affected)
                        .filter(partition -> cluster.replicas(partition).size() > remaining)
                        .toArray();
        for (ProjectedBroker broker : cluster.brokers(DrainGoal::isSource)) {
            int[] own =
                    Arrays.stream(tooWide)
                            .filter(partition -> cluster.position(partition, broker) >= 0)
                            .toArray();
            if (own.length > 0) {
                object(
                        broker.id,
                        own.length,
                        "Cannot drain broker "
                                + broker.id
                                + ": "
                                + partitions.name(own[0])
                                + " has replication factor "
                                + cluster.replicas(own[0]).size()
                                + ", but only "
                                + Phrases.count(remaining, "broker")
                                + " would remain. Add a broker, drain fewer, or lower the replication factor.");
            }
        }
    }

    private void object(int brokerId, int partitionCount, String explanation) {
        objections.add(
                asObjection(new Obstacle(Goal.DRAIN, brokerId, partitionCount, true, explanation)));
    }

    private static Obstacle asObjection(Obstacle obstacle) {
        return new Obstacle(
                Goal.DRAIN,
                obstacle.brokerId(),
                obstacle.partitions(),
                true,
                obstacle.explanation() + " No running broker is drained until then.");
    }

    private void moveLeader(int partition) {
        ProjectedBroker preferred = cluster.preferredLeader(partition);
        if (draft.rules.check(Goal.DRAIN, partition) != null) {
            return;
        }
        ProjectedBroker leader = cluster.broker(partitions.registration(partition).leader());
        if (isSource(preferred)) {
            ProjectedBroker successor = draft.placement.leastBusyFollower(partition);
            if (successor != null) {
                cluster.prefer(partition, successor);
                draft.schedule.reassign(Goal.DRAIN, partition, List.of(), reason(preferred));
            }
        } else if (isSource(leader)
                && draft.rules.mayLead(partition, preferred)
                && !draft.rules.isResting(partition)) {
            // The unchanged list requests an election. It is tried once, so that an election that
            // fails cannot hold up the replica.
            draft.schedule.reassign(Goal.DRAIN, partition, List.of(), reason(leader));
        }
    }

    /// Also projects the replicas of partitions whose leader moves first. They need room, although
    /// only the next plan moves them.
    private void moveReplicas(int partition) {
        var sources = cluster.replicas(partition).stream().filter(DrainGoal::isSource).toList();
        var copies = draft.evacuate(Goal.DRAIN, partition, sources, false);
        if (!copies.isEmpty() && !draft.rules.isPlanned(partition)) {
            draft.schedule.reassign(Goal.DRAIN, partition, copies, reason(sources.getFirst()));
        }
    }
}
