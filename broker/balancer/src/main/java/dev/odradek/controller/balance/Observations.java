package dev.odradek.controller.balance;

import dev.odradek.balance.BrokerConditions;
import dev.odradek.balance.PlanInput;
import dev.odradek.balance.PlannerMemory;
import dev.odradek.balance.StuckMoves;
import dev.odradek.controller.balance.directory.DirectoryMoveOrders;
import dev.odradek.controller.balance.slow.SlowBrokers;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.MissingListeners;

/// The parts of the controller that know what the metadata image does not. They are owned by the
/// controller's queue.
record Observations(
        FencedTimes fenced, LoadTable loads, SlowBrokers slow, DirectoryMoveOrders directoryMoves) {
    /// Returns an immutable snapshot for the planner. The worker adds the stuck moves.
    PlanInput input(ClusterView view, PlannerMemory memory, long nowMs) {
        var image = view.image();
        return new PlanInput(
                image,
                loads.snapshot(image),
                new BrokerConditions(
                        fenced.snapshot(image, nowMs),
                        slow.brokers(),
                        loads.paced(image),
                        loads.awaited(image, nowMs),
                        loads.starting(image, nowMs),
                        MissingListeners.of(view)),
                directoryMoves.running(image),
                StuckMoves.NONE,
                view.balancer(),
                memory,
                nowMs);
    }
}
