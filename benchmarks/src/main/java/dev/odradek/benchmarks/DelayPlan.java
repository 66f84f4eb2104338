package dev.odradek.benchmarks;

import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.work.DelayedCatchUp;
import dev.odradek.benchmarks.work.DelayedCluster;
import dev.odradek.benchmarks.work.DelayedLatency;
import dev.odradek.benchmarks.work.DelayedProducer;
import dev.odradek.benchmarks.work.DelayedThroughput;
import dev.odradek.benchmarks.work.Stage;
import java.time.Duration;
import java.util.List;

/// The part of the [BenchmarkPlan] with the round trips of zones and regions between the brokers.
final class DelayPlan {
    private DelayPlan() {}

    /// The loads that write most run last, so that their write-back does not disturb the others.
    static List<Stage> stages() {
        return List.of(
                new DelayedCluster(
                        "delay",
                        List.of(
                                new DelayedLatency(Duration.ofMillis(1)),
                                new DelayedLatency(Duration.ofMillis(10)),
                                new DelayedLatency(Duration.ofMillis(60)),
                                new DelayedProducer(Duration.ofMillis(10)),
                                new DelayedThroughput(Duration.ofMillis(60)),
                                new DelayedThroughput(Duration.ofMillis(10)),
                                new DelayedThroughput(Duration.ofMillis(1)),
                                new DelayedCatchUp(Duration.ofMillis(10), 3_000))));
    }

    static List<Goal> goals() {
        return List.of(
                Goal.atMost("10 ms apart: median in round trips", "delay-latency-10/p50", 1.1),
                Goal.atMost("10 ms apart: p99 in round trips", "delay-latency-10/p99", 1.3),
                Goal.atMost("60 ms apart: median in round trips", "delay-latency-60/p50", 1.1),
                Goal.atMost("60 ms apart: p99 in round trips", "delay-latency-60/p99", 1.3),
                new Goal("60 ms apart: one partition's throughput", "delay-throughput-60/rate", 4),
                new Goal(
                        "10 ms apart: catch-up of 3,000 partitions",
                        "delay-catch-up-10/wall",
                        0.33));
    }
}
