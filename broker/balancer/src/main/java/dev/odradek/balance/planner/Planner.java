package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.Plan;
import dev.odradek.balance.PlanInput;
import dev.odradek.balance.PlannerMemory;
import dev.odradek.balance.PlannerMemory.DiskBaseline;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.wire.PartitionId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pcollections.PSortedMap;

/// Plans the moves that heal and balance a cluster.
///
/// The goals run in the order of [Goal]. Each one applies its moves to a shared [Projection],
/// within the limits of [MoveRules], and [Schedule] selects those that can start now.
public final class Planner {
    private Planner() {}

    /// Returns the plan for `input`. Equal inputs give equal plans. Time and memory are linear in
    /// the number of replicas, plus a bounded search.
    public static Plan plan(PlanInput input) {
        if (input.settings().mode() == BalancerMode.OFF) {
            return Plan.EMPTY;
        }
        Draft draft = rebuild(input);
        List<Obstacle> objections = new DrainGoal(draft).plan();
        if (!objections.isEmpty()) {
            draft = rebuild(input);
            objections.forEach(draft.obstacles::add);
        }
        new DiskGoal(draft).plan();
        new RackGoal(draft).plan();
        reportMissingListeners(draft);
        var hysteresis = new Hysteresis(draft);
        if (Goal.LEADERS.isPlannedIn(input.settings().mode())) {
            // Replicas are searched first, so that the leaders can be evened out with other
            // partitions.
            var replicas = new ReplicaGoal(draft);
            var leaders = new LeaderGoal(draft, replicas::wants);
            hysteresis.pursue(Goal.REPLICAS, replicas);
            hysteresis.pursue(Goal.LEADERS, leaders);
            replicas.schedule();
        }
        return new Plan(
                draft.schedule.ready,
                draft.schedule.later,
                draft.obstacles.toList(),
                memory(draft, hysteresis));
    }

    private static Draft rebuild(PlanInput input) {
        var draft = new Draft(input);
        new RebuildGoal(draft).plan();
        return draft;
    }

    private static void reportMissingListeners(Draft draft) {
        for (ProjectedBroker broker :
                draft.cluster.brokers(
                        each -> each.lacksListener && each.isActive && !each.isDraining)) {
            String explanation =
                    "Broker %s lacks the listeners %s, so their clients could not reach it. It gets no leaderships, and replicas only for a rebuild. Add the listeners to it, or remove them from the other brokers."
                            .formatted(
                                    broker.id,
                                    draft.cluster
                                            .input
                                            .conditions()
                                            .missingListeners()
                                            .get(broker.id));
            draft.obstacles.add(
                    new Obstacle(
                            Goal.LEADERS, broker.id, broker.hostedReplicas, true, explanation));
        }
    }

    private static PlannerMemory memory(Draft draft, Hysteresis hysteresis) {
        PlannerMemory previous = draft.cluster.input.memory();
        long nowMs = draft.cluster.input.nowMs();
        var baselines = new TreeMap<Integer, DiskBaseline>();
        for (ProjectedBroker broker : draft.cluster.brokers) {
            DiskBaseline baseline = broker.disks.nextBaseline(nowMs);
            if (baseline != null) {
                baselines.put(broker.id, baseline);
            }
        }
        return new PlannerMemory(
                Collections.unmodifiableMap(hysteresis.unevenSinceMs),
                after(previous.movedMs(), nowMs - MoveRules.REST_MS),
                after(previous.heldUntilMs(), nowMs),
                Collections.unmodifiableMap(draft.outages.lostSinceMs),
                Collections.unmodifiableMap(baselines),
                draft.sourceSizes.next(draft.schedule));
    }

    /// Returns the entries that are later than `timeMs`.
    private static PSortedMap<PartitionId, Long> after(
            PSortedMap<PartitionId, Long> times, long timeMs) {
        return times.minusAll(
                times.entrySet().stream()
                        .filter(entry -> entry.getValue() <= timeMs)
                        .map(Map.Entry::getKey)
                        .toList());
    }
}
