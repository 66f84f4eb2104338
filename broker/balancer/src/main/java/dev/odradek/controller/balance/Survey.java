package dev.odradek.controller.balance;

import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.Plan;
import dev.odradek.balance.PlanInput;
import dev.odradek.balance.StuckMoves;
import dev.odradek.balance.planner.Planner;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A plan, and everything else that takes a pass over all partitions to compute. It is made on the
/// worker, and is immutable.
///
/// @param planned the plan's ready and later moves
/// @param obstacles those of the stuck moves and of the plan
/// @param spareBytes the bytes that each broker can receive beyond the running and the ready moves,
///   in whichever directory; a broker of unknown capacity has no entry
record Survey(
        Plan plan,
        List<Move> planned,
        List<BalancerStatus.Running> running,
        StuckMoves stuck,
        List<Obstacle> obstacles,
        List<BalancerStatus.Broker> brokers,
        Map<Integer, Long> spareBytes,
        long plannedMs,
        long durationMs) {

    /// @param ownMoves the running moves that this controller started
    static Survey of(PlanInput input, Map<PartitionId, MoveLedger.Entry> ownMoves, Clock clock) {
        Plan plan = Planner.plan(input);
        var census = new Census(input, ownMoves);
        // List.copyOf returns a list as it is only if List.copyOf made it. The status, which is
        // built on the controller's queue, would otherwise copy a million moves.
        return new Survey(
                plan,
                List.copyOf(Stream.concat(plan.ready().stream(), plan.later().stream()).toList()),
                List.copyOf(census.running()),
                input.stuck(),
                Stream.concat(
                                StallObstacles.of(input.stuck(), census.running()).stream(),
                                plan.obstacles().stream())
                        .toList(),
                List.copyOf(census.brokers()),
                census.spareBytes(plan.ready()),
                input.nowMs(),
                clock.monotonicMs() - input.nowMs());
    }
}
