package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.PlanInput;
import java.util.ArrayList;
import java.util.List;

/// A plan under construction: the state that all goals share.
final class Draft {
    final Projection cluster;
    final PartitionTable partitions;
    final SourceSizes sourceSizes;
    final Obstacles obstacles;
    final Outages outages;
    final MoveRules rules;
    final Schedule schedule;
    final Placement placement;

    Draft(PlanInput input) {
        cluster = new Projection(input);
        partitions = cluster.partitions;
        obstacles = new Obstacles(partitions);
        sourceSizes = new SourceSizes(cluster);
        Figures.apply(cluster, sourceSizes);
        outages = new Outages(cluster, obstacles);
        rules = new MoveRules(cluster);
        schedule = new Schedule(cluster, rules, obstacles);
        placement = new Placement(cluster, rules, schedule);
        // The replicas of dead and drained brokers count too, since the others are about to get
        // them.
        FairShares.ofReplicas(cluster.brokers(ProjectedBroker::mayReceive), cluster.brokers);
        FairShares.ofLeadership(cluster.brokers(ProjectedBroker::mayLead), partitions.idleTraffic);
    }

    /// Replaces the partition's replicas on `sources` in the projection, and reports an obstacle
    /// for each one that has to stay.
    ///
    /// @return the new replicas, for which the caller schedules one move
    List<Copy> evacuate(Goal goal, int partition, List<ProjectedBroker> sources, boolean isUrgent) {
        var copies = new ArrayList<Copy>();
        Hindrance hindrance = rules.check(goal, partition);
        for (ProjectedBroker source : sources) {
            var choice =
                    hindrance == null
                            ? placement.choose(goal, partition, source, isUrgent)
                            : new Placement.Choice(null, hindrance);
            ProjectedBroker target = choice.target();
            if (target == null) {
                obstacles.block(goal, source.id, partition, choice.hindrance());
            } else {
                copies.add(placement.move(partition, source, target));
            }
        }
        return copies;
    }
}
