package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Evens out the traffic that brokers serve as leaders, by reordering replica lists. It counts
/// preferred leaders, since Kafka's preferred election restores those.
final class LeaderGoal implements EvennessGoal {
    private static final int MAX_PASSES = 6;

    /// A change must narrow the gap between two brokers by this fraction of the mean load.
    private static final double MIN_GAIN = 0.005;

    private final Draft draft;
    private final Projection cluster;
    private final PartitionTable partitions;
    private final List<ProjectedBroker> brokers;
    private final IntPredicate isToBeCopied;

    /// @param isToBeCopied matches the partitions that [ReplicaGoal] wants to move. They are the
    ///   last resort, because a new leader delays their move by an hour, and other moves copy more.
    LeaderGoal(Draft draft, IntPredicate isToBeCopied) {
        this.draft = draft;
        this.isToBeCopied = isToBeCopied;
        cluster = draft.cluster;
        partitions = draft.partitions;
        brokers = cluster.brokers(ProjectedBroker::mayLead);
        FairShares.ofLeadership(brokers, partitions.idleTraffic);
    }

    @Override
    public @Nullable String imbalance(double tolerance) {
        return EvennessGoal.worst(brokers.stream().map(broker -> broker.leadership), tolerance);
    }

    @Override
    public boolean startsAtOnce() {
        return false;
    }

    @Override
    public Outcome plan() {
        int before = draft.schedule.size();
        evenOut(Share.STOP, isToBeCopied.negate());
        evenOut(Share.START, isToBeCopied);
        return new Outcome(
                draft.schedule.size() > before, !draft.schedule.isFull(), imbalance(Share.START));
    }

    private void evenOut(double tolerance, IntPredicate isCandidate) {
        if (imbalance(tolerance) == null) {
            return;
        }
        int[] busiestFirst =
                PartitionTable.descending(
                        partitions
                                .all()
                                .filter(draft.rules::mayEvenOut)
                                .filter(isCandidate)
                                .toArray(),
                        partitions::traffic);
        // The first pass overshoots nowhere. Later ones may pass load on through an even broker.
        pass(busiestFirst, true);
        for (int pass = 1; pass < MAX_PASSES && imbalance(tolerance) != null; pass++) {
            if (!pass(busiestFirst, false)) {
                return;
            }
        }
    }

    /// Returns whether any leader changed.
    private boolean pass(int[] candidates, boolean isStrict) {
        int before = draft.schedule.size();
        for (int i = 0; i < candidates.length && !draft.schedule.isFull(); i++) {
            int partition = candidates[i];
            ProjectedBroker leader = cluster.preferredLeader(partition);
            ProjectedBroker successor =
                    draft.rules.isPlanned(partition) || !leader.mayLead()
                            ? null
                            : draft.placement.leastBusyFollower(partition);
            if (successor != null
                    && helps(
                            leader.leadership,
                            successor.leadership,
                            partitions.traffic(partition),
                            isStrict)) {
                String reason =
                        (leader.leadership.isHigh(0) ? leader : successor).leadership.describe();
                cluster.prefer(partition, successor);
                draft.schedule.reassign(Goal.LEADERS, partition, List.of(), reason);
            }
        }
        return draft.schedule.size() > before;
    }

    private static boolean helps(Share from, Share to, double traffic, boolean isStrict) {
        return (from.isHigh(0) || to.isLow(0))
                && from.fraction(from.load - to.load - traffic) >= MIN_GAIN
                && !(isStrict && (from.isLow(-traffic) || to.isHigh(traffic)));
    }
}
