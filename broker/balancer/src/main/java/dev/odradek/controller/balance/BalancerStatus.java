package dev.odradek.controller.balance;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.StuckMoves;
import dev.odradek.controller.balance.fence.EarlyFenceCounts;
import dev.odradek.controller.balance.slow.SlownessStatus;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state of the balancer as of its latest plan. Immutable. The plan and the figures are empty
/// on a standby controller and in mode `off`. Times are the controller's monotonic time.
///
/// @param isActive whether this node is the active controller
/// @param problems the reasons why the balancer as a whole cannot act, such as an invalid setting;
///   each needs the operator
/// @param planned the moves that have not started, in their order; a partition appears at most once
/// @param running the reassignments in progress, the operator's too, and the replica moves between
///   directories
/// @param brokers the registered brokers, ordered by ID
/// @param slowness the slow brokers and stalled log directories, as of the last half second
/// @param plannedMs the time of the state that the plan is based on, or -1 if there is no plan
/// @param planDurationMs how long planning took
public record BalancerStatus(
        boolean isActive,
        BalancerSettings settings,
        List<String> problems,
        List<Move> planned,
        List<Running> running,
        List<Obstacle> obstacles,
        List<Broker> brokers,
        Counters counters,
        SlownessStatus slowness,
        EarlyFenceCounts earlyFences,
        long plannedMs,
        long planDurationMs) {

    public BalancerStatus {
        problems = List.copyOf(problems);
        planned = List.copyOf(planned);
        running = List.copyOf(running);
        obstacles = List.copyOf(obstacles);
        brokers = List.copyOf(brokers);
    }

    /// Returns a status without a plan.
    public static BalancerStatus idle(
            boolean isActive,
            BalancerSettings settings,
            List<String> problems,
            Counters counters,
            SlownessStatus slowness) {
        return new BalancerStatus(
                isActive,
                settings,
                problems,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                counters,
                slowness,
                EarlyFenceCounts.ZERO,
                -1,
                0);
    }

    /// Returns a copy with the given totals, which change independently of plans.
    public BalancerStatus with(EarlyFenceCounts counts) {
        return new BalancerStatus(
                isActive,
                settings,
                problems,
                planned,
                running,
                obstacles,
                brokers,
                counters,
                slowness,
                counts,
                plannedMs,
                planDurationMs);
    }

    /// Returns the number of running moves that make no progress.
    public long stuckMoves() {
        return running.stream().filter(move -> move.stall() != null).count();
    }

    /// A move in progress.
    ///
    /// @param goal null if the operator or an earlier controller started the move
    /// @param reason empty if `goal` is null
    /// @param totalBytes the bytes to copy, or -1 if the size is unknown
    /// @param copiedBytes at most `totalBytes`, or 0 if that is unknown
    /// @param startedMs -1 if `goal` is null
    /// @param stall null unless the move is stuck
    public record Running(
            String topic,
            PartitionId partition,
            Move.Change change,
            @Nullable Goal goal,
            String reason,
            long totalBytes,
            long copiedBytes,
            long startedMs,
            StuckMoves.@Nullable Stall stall) {}

    /// The condition and the figures of a broker.
    ///
    /// @param fencedSinceMs the time since which this node has seen the broker fenced, or -1
    /// @param isDraining whether the broker is listed in `odradek.balancer.drain`
    /// @param isFull whether each of its log directories is above `odradek.balancer.disk.percent`
    /// @param isPaced whether the broker paces reassignments, which Apache Kafka does not
    /// @param load null if no figures have arrived
    public record Broker(
            int id,
            @Nullable String rack,
            boolean isFenced,
            long fencedSinceMs,
            boolean isDraining,
            boolean isSlow,
            boolean isFull,
            boolean isPaced,
            int replicas,
            int leaders,
            @Nullable Load load) {}

    /// The sums over a broker's replicas.
    ///
    /// @param directories empty if their capacity is unknown
    /// @param isPolled whether another broker collected the figures
    public record Load(
            long sizeBytes,
            long bytesInPerSecond,
            long bytesOutPerSecond,
            Map<Uuid, DirectoryLoad> directories,
            boolean isPolled,
            long reportedMs) {}

    /// Totals since this process started.
    ///
    /// @param failures the plans that ended with an unexpected exception
    /// @param started the moves that were started, including those that only reorder replicas
    /// @param finished the started moves that reached their target
    /// @param abandoned the started moves that were canceled or replaced, or whose topic was
    ///   deleted
    /// @param dropped the planned moves that were outdated before they could start
    /// @param movedBytes the estimated size of the finished moves
    /// @param elections the leaderships that were handed over after a move
    public record Counters(
            long plans,
            long failures,
            long started,
            long finished,
            long abandoned,
            long dropped,
            long movedBytes,
            long elections) {
        public static final Counters ZERO = new Counters(0, 0, 0, 0, 0, 0, 0, 0);
    }
}
