package dev.odradek.broker.simulation.workload.slow;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterPlan;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The slow parts of a cluster in one seed of [SlowWorkload]. Everything else is healthy.
///
/// @param directory null if all log directories are healthy
/// @param follower the ID of the broker that reads fetch responses slowly, or [#NO_BROKER]
/// @param readDelayMs the time that this broker and the slow client take to read each response
record Slowdown(@Nullable Directory directory, int follower, long readDelayMs, long durationMs) {
    static final int NO_BROKER = -1;

    /// A slow or stalled log directory.
    ///
    /// @param callMs mean latency of calls other than flushes, unless it is stalled
    /// @param flushMs mean latency of flushes, unless it is stalled
    record Directory(int broker, Path path, boolean isStalled, long callMs, long flushMs) {}

    /// @param directories the directories that may be slow on any broker
    static Slowdown draw(SplittableRandom random, ClusterPlan plan, List<Path> directories) {
        List<Integer> brokers = plan.brokerIds();
        boolean hasSlowFollower = plan.replicas() > 1 && random.nextInt(4) == 0;
        Directory directory = null;
        if (!hasSlowFollower || random.nextBoolean()) {
            directory =
                    new Directory(
                            pick(random, brokers),
                            pick(random, directories),
                            random.nextInt(3) > 0,
                            random.nextBoolean() ? 0 : random.nextLong(1, 300),
                            random.nextLong(20, 600));
        }
        boolean isLong = directory != null && directory.isStalled() && random.nextInt(3) == 0;
        return new Slowdown(
                directory,
                hasSlowFollower ? pick(random, brokers) : NO_BROKER,
                random.nextLong(400, 2_000),
                isLong ? IsolationChecks.FAILED_AFTER_MS_MAX + 100 : random.nextLong(1_000, 3_000));
    }

    private static <T> T pick(SplittableRandom random, List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    /// Whether a broker's replica is in the slow directory.
    boolean affects(int broker, Partition replica) {
        return directory != null
                && directory.broker() == broker
                && replica.log().directory().startsWith(directory.path());
    }
}
