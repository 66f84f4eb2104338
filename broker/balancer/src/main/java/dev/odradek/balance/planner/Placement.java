package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import org.jspecify.annotations.Nullable;

/// Chooses the broker for a replica that has to move, and the leader of its partition afterwards.
final class Placement {
    /// Outweighs everything else, since a copy in a shared rack is better than none.
    private static final double SUSPECT_COST = 1e9;

    /// The cost of each other replica in the target's rack. It outweighs any difference in load.
    private static final double SHARED_RACK_COST = 1e6;

    /// Outweighs any difference in load, but not a further rack.
    private static final double WAITING_COST = 1e3;

    /// Lets the spread of the topic decide between brokers whose load differs by a few percent.
    private static final double TOPIC_WEIGHT = 0.05;

    /// The number of brokers that are compared once the plan is full. Most further replicas are
    /// then placed only to show that they fit.
    private static final int SAMPLE = 8;

    /// The result of a search: a target, or else the reason why there is none.
    record Choice(@Nullable ProjectedBroker target, Hindrance hindrance) {}

    private final Projection cluster;
    private final PartitionTable partitions;
    private final MoveRules rules;
    private final Schedule schedule;
    private int nextSample;

    Placement(Projection cluster, MoveRules rules, Schedule schedule) {
        this.cluster = cluster;
        this.rules = rules;
        this.schedule = schedule;
        partitions = cluster.partitions;
    }

    /// Returns the least loaded broker that may replace `source`, in a rack with the fewest
    /// replicas of the partition if possible. For [Goal#RACKS], only racks without one qualify.
    ///
    /// @param isUrgent whether a broker that can start at once is better than a less loaded one
    Choice choose(Goal goal, int partition, ProjectedBroker source, boolean isUrgent) {
        ProjectedBroker best = null;
        double bestCost = Double.POSITIVE_INFINITY;
        Hindrance closest = Hindrance.NO_BROKER;

        int count = cluster.brokers.size();
        int first = schedule.isFull() ? nextSample : 0;
        int wanted = schedule.isFull() ? SAMPLE : count;
        // A sample goes on until it has a target, in one of the emptiest racks if possible.
        double acceptable = (rules.fewestInAnyRack(partition, source) + 1.0) * SHARED_RACK_COST;
        for (int i = 0; i < count && (wanted > 0 || bestCost >= acceptable); i++) {
            ProjectedBroker target = cluster.brokers.get((first + i) % count);
            nextSample = target.index + 1;
            if (!target.stays()) {
                continue;
            }
            int inRack =
                    rules.areRacksComplete() ? rules.othersIn(target.rack, partition, source) : 0;
            if (inRack > 0 && goal == Goal.RACKS) {
                closest = closest.or(Hindrance.RACKS);
                continue;
            }
            wanted--;
            boolean waits =
                    isUrgent ? !schedule.hasFreeSlot(goal, target) : schedule.isStalled(target);
            double cost =
                    loadCost(partition, target)
                            + (target.isSuspect ? SUSPECT_COST : 0)
                            + inRack * SHARED_RACK_COST
                            + (waits ? WAITING_COST : 0);
            if (cost >= bestCost) {
                continue;
            }
            Hindrance hindrance = rules.check(goal, partition, source, target);
            if (hindrance != null) {
                closest = closest.or(hindrance);
                continue;
            }
            cost += topicCost(partition, target);
            if (cost < bestCost) {
                best = target;
                bestCost = cost;
            }
        }
        return new Choice(best, closest);
    }

    /// Returns the cost of a replica of the partition on `broker`, which grows with its load.
    double loadCost(int partition, ProjectedBroker broker) {
        return broker.replicas.costOf(1)
                + broker.bytes.costOf(partitions.bytes(partition))
                + broker.writes.costOf(partitions.writeRate[partition]);
    }

    private double topicCost(int partition, ProjectedBroker target) {
        int topic = partitions.topicOf(partition);
        double mean = (double) cluster.topicCounts.total(topic) / cluster.brokers.size();
        return target.replicas.fraction(
                TOPIC_WEIGHT * cluster.topicCounts.on(topic, target) / (mean + 1));
    }

    /// Replaces a replica in the projection. If leaders are balanced, the same move also changes
    /// the preferred leader where that helps, since the partition then rests for an hour.
    Copy move(int partition, ProjectedBroker source, ProjectedBroker target) {
        boolean balancesLeaders =
                Goal.LEADERS.isPlannedIn(cluster.input.settings().mode())
                        && !rules.isExcluded(partition);
        ProjectedBroker leader = balancesLeaders ? leaderAfter(partition, source, target) : null;
        Copy copy = cluster.replace(partition, source, target);
        if (target.lacksListener) {
            leader =
                    cluster.preferredLeader(partition).id == target.id
                            ? leastBusyFollower(partition)
                            : null;
        }
        if (leader != null) {
            cluster.prefer(partition, leader);
        }
        return copy;
    }

    /// Returns the best preferred leader once `target` has replaced `source`.
    ProjectedBroker leaderAfter(int partition, ProjectedBroker source, ProjectedBroker target) {
        ProjectedBroker leader = cluster.preferredLeader(partition);
        if (leader.id == source.id) {
            ProjectedBroker other = leastBusyFollower(partition);
            return other != null && other.leadership.load < target.leadership.load ? other : target;
        }
        double traffic = partitions.traffic(partition);
        boolean helps =
                leader.mayLead()
                        && leader.leadership.isHigh(0)
                        && !target.leadership.isHigh(traffic)
                        && target.leadership.load + traffic < leader.leadership.load;
        return helps ? target : leader;
    }

    /// Returns the replica after the first that may lead and has the least leader traffic.
    @Nullable ProjectedBroker leastBusyFollower(int partition) {
        ProjectedBroker best = null;
        for (int position = cluster.start(partition) + 1;
                position < cluster.end(partition);
                position++) {
            ProjectedBroker each = cluster.brokerAt(position);
            if ((best == null || each.leadership.load < best.leadership.load)
                    && rules.mayLead(partition, each)) {
                best = each;
            }
        }
        return best;
    }
}
