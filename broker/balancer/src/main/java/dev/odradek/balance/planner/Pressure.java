package dev.odradek.balance.planner;

import java.util.Arrays;
import java.util.List;

/// Raises the penalty of each limit for as long as it is exceeded, and lowers it otherwise. This is
/// the method of multipliers, also known as the augmented Lagrangian method.
///
/// A plain penalty vanishes at its limit, so a search reaches the limit only once bytes hardly
/// count, and then takes any move. Under pressure, a limit keeps its price when it is met, and the
/// search goes on to replace expensive moves with cheap ones.
final class Pressure {
    /// The part of an excess that one adjustment adds.
    private static final double RATE = 0.5;

    private final List<Share> shares;
    private final TopicSpread spread;
    private final int[] topics;

    Pressure(Draft draft, List<ProjectedBroker> brokers, TopicSpread spread, int[] candidates) {
        this.spread = spread;
        shares = brokers.stream().flatMap(broker -> broker.replicaShares.stream()).toList();
        topics = Arrays.stream(candidates).map(draft.partitions::topicOf).distinct().toArray();
    }

    /// @param excess negative if the limit leaves room
    static double next(double pressure, double excess) {
        return Math.max(0, pressure + RATE * excess);
    }

    void adjust() {
        shares.forEach(Share::adjustPressure);
        Arrays.stream(topics).forEach(spread::adjustPressure);
    }

    void scale(double factor) {
        shares.forEach(share -> share.scalePressure(factor));
        spread.scalePressure(factor);
    }
}
