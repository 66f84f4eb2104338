package dev.odradek.balance.planner;

import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A goal that evens out load, and that [Hysteresis] starts and stops.
interface EvennessGoal {
    /// Returns a sentence about a deviation beyond `tolerance`, or null if there is none.
    @Nullable String imbalance(double tolerance);

    /// Whether the goal does not wait to see if an imbalance lasts.
    boolean startsAtOnce();

    /// The result of a search for moves.
    ///
    /// @param isComplete false if the search reached its limit on moves
    /// @param imbalance a sentence about a deviation beyond [Share#START] that the moves leave
    record Outcome(boolean hasMoves, boolean isComplete, @Nullable String imbalance) {}

    /// Finds moves until the load is within [Share#STOP], or no move improves it.
    Outcome plan();

    /// Describes the share that is furthest beyond `tolerance`, or returns null if none is.
    static @Nullable String worst(Stream<Share> shares, double tolerance) {
        return shares.filter(share -> !share.isWithin(tolerance))
                .max(Comparator.comparingDouble(share -> Math.abs(share.deviation())))
                .map(Share::describe)
                .orElse(null);
    }
}
