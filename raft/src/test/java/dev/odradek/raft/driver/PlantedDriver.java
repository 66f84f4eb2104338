package dev.odradek.raft.driver;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedDriver {
    private PlantedDriver() {}

    public static void countWithoutFlush(LogEffects log) {
        log.flushed();
    }

    public static void leaderAtOnce(ListenerFeed feed, LeaderAndEpoch leader, long epochStart) {
        feed.leader(leader, -1);
    }
}
