package dev.odradek.broker.balancer;

import dev.odradek.balance.Obstacle;
import dev.odradek.base.measure.Metrics;
import dev.odradek.controller.balance.BalancerStatus;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// Registers the balancer's metrics on a controller. The gauges are 0 on a standby controller, so
/// that they can be added up over a cluster.
public final class BalancerMetrics {
    private static final String BALANCER = "odradek.controller:type=Balancer,name=";
    private static final String EARLY_FENCES = "odradek.controller:type=EarlyFences,name=";

    private final Metrics metrics;
    private final Supplier<BalancerStatus> status;

    private BalancerMetrics(Metrics metrics, Supplier<BalancerStatus> status) {
        this.metrics = metrics;
        this.status = status;
    }

    public static void add(Metrics metrics, Supplier<BalancerStatus> status) {
        new BalancerMetrics(metrics, status).addAll();
    }

    private void addAll() {
        gauge("Mode", now -> now.settings().mode().ordinal());
        gauge("PlannedMoves", now -> now.planned().size());
        gauge("RunningMoves", now -> now.running().size());
        gauge("StuckMoves", BalancerStatus::stuckMoves);
        gauge("RemainingBytes", BalancerMetrics::remainingBytes);
        gauge("Obstacles", now -> now.obstacles().size() + now.problems().size());
        gauge("ObstaclesNeedingOperator", BalancerMetrics::obstaclesNeedingOperator);
        gauge(
                "SlowBrokers",
                now -> now.brokers().stream().filter(BalancerStatus.Broker::isSlow).count());
        gauge("PlanDurationMs", BalancerStatus::planDurationMs);

        total("StartedMoves", BalancerStatus.Counters::started);
        total("FinishedMoves", BalancerStatus.Counters::finished);
        total("AbandonedMoves", BalancerStatus.Counters::abandoned);
        total("MovedBytes", BalancerStatus.Counters::movedBytes);
        total("FailedPlans", BalancerStatus.Counters::failures);
        metrics.gauge(BALANCER + "DemotionsCount", () -> status.get().slowness().demotions());
        metrics.gauge(BALANCER + "DirectoryStallsCount", () -> status.get().slowness().stalls());
        metrics.gauge(EARLY_FENCES + "Fences", () -> status.get().earlyFences().fences());
        metrics.gauge(EARLY_FENCES + "FalseAlarms", () -> status.get().earlyFences().falseAlarms());
        metrics.gauge(
                EARLY_FENCES + "LongestSilenceMs",
                () -> status.get().earlyFences().longestSilenceMs());
    }

    private void gauge(String name, ToLongFunction<BalancerStatus> value) {
        metrics.gauge(
                BALANCER + name,
                () -> {
                    BalancerStatus now = status.get();
                    return now.isActive() ? value.applyAsLong(now) : 0L;
                });
    }

    private void total(String name, ToLongFunction<BalancerStatus.Counters> value) {
        metrics.gauge(BALANCER + name + "Count", () -> value.applyAsLong(status.get().counters()));
    }

    /// The bytes that the running and the planned moves have yet to copy, as far as their sizes are
    /// known.
    static long remainingBytes(BalancerStatus status) {
        return status.planned().stream().mapToLong(move -> Math.max(0, move.bytes())).sum()
                + status.running().stream()
                        .mapToLong(move -> Math.max(0, move.totalBytes() - move.copiedBytes()))
                        .sum();
    }

    private static long obstaclesNeedingOperator(BalancerStatus status) {
        return status.problems().size()
                + status.obstacles().stream().filter(Obstacle::needsOperator).count();
    }
}
