package dev.odradek.balance.planner;

import java.util.List;

/// Parts of the sentences that operators read.
final class Phrases {
    private Phrases() {}

    static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /// Returns a duration in whole minutes, rounded up, so that the text rarely changes.
    static String minutes(long ms) {
        return count(Math.max(1, Math.ceilDiv(ms, 60_000)), "minute");
    }

    static List<Integer> ids(List<ProjectedBroker> brokers) {
        return brokers.stream().map(broker -> broker.id).toList();
    }
}
