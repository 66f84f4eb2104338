package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.PlanInput;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Starts an [EvennessGoal] after five minutes beyond [Share#START], and keeps it going until no
/// move is left (`BalancerRests`). The goal rests while the load is not representative.
final class Hysteresis {
    static final long WAIT_MS = 5 * 60_000;

    /// The next value of [PlannerMemory#unevenSinceMs()].
    final Map<Goal, Long> unevenSinceMs = new EnumMap<>(Goal.class);

    private final Draft draft;
    private final PlanInput input;

    Hysteresis(Draft draft) {
        this.draft = draft;
        input = draft.cluster.input;
    }

    void pursue(Goal goal, EvennessGoal evenness) {
        long nowMs = input.nowMs();
        long sinceMs = input.memory().unevenSinceMs().getOrDefault(goal, nowMs);
        if (goal == Goal.LEADERS) {
            // Replicas take their leaderships along, so leaders are kept even while replicas move.
            sinceMs = Math.min(sinceMs, startedSinceMs(Goal.REPLICAS));
        }
        String imbalance = evenness.imbalance(Share.START);
        if (imbalance != null && evenness.startsAtOnce()) {
            sinceMs = Math.min(sinceMs, nowMs - WAIT_MS);
        }
        boolean hasStarted = nowMs - sinceMs >= WAIT_MS;
        if (imbalance == null && !hasStarted) {
            return;
        }
        String pause = pause();
        if (pause != null) {
            report(goal, imbalance, pause);
            if (hasStarted) {
                unevenSinceMs.put(goal, sinceMs);
            }
        } else if (!hasStarted && input.settings().mode().acts()) {
            report(
                    goal,
                    imbalance,
                    "If this lasts, the balancer looks for moves in "
                            + Phrases.minutes(sinceMs + WAIT_MS - nowMs)
                            + ".");
            unevenSinceMs.put(goal, sinceMs);
        } else if (plan(goal, evenness)) {
            unevenSinceMs.put(goal, sinceMs);
        }
    }

    /// Returns the time since which a goal that has started has been uneven, or else the present.
    private long startedSinceMs(Goal goal) {
        long sinceMs = input.memory().unevenSinceMs().getOrDefault(goal, input.nowMs());
        return input.nowMs() - sinceMs >= WAIT_MS ? sinceMs : input.nowMs();
    }

    /// Returns whether the goal has more to do.
    private boolean plan(Goal goal, EvennessGoal evenness) {
        EvennessGoal.Outcome outcome = evenness.plan();
        if (!outcome.isComplete()) {
            return true;
        }
        report(
                goal,
                outcome.imbalance(),
                "No further move improves this: partitions are too large, excluded or moved within the past hour, or racks, disks near odradek.balancer.disk.percent or brokers that do not pace copies prevent it.");
        // Partitions that are catching up or resting will be able to move again.
        boolean areAnyBusy =
                !draft.cluster.impaired.isEmpty() || !input.memory().movedMs().isEmpty();
        return outcome.hasMoves() || (areAnyBusy && evenness.imbalance(Share.STOP) != null);
    }

    /// Returns a sentence on why evenness has to wait, or null if it does not.
    private @Nullable String pause() {
        for (ProjectedBroker broker : draft.cluster.brokers) {
            if (!broker.isActive && !broker.isDead && broker.hostedReplicas > 0) {
                return "Balancing rests while broker " + broker.id + " is away.";
            }
            if (broker.mayLead() && !broker.hasCurrentFigures) {
                return "Balancing waits for current load figures of broker " + broker.id + ".";
            }
        }
        return null;
    }

    private void report(Goal goal, @Nullable String imbalance, String explanation) {
        if (imbalance != null) {
            draft.obstacles.add(new Obstacle(goal, -1, 0, false, imbalance + " " + explanation));
        }
    }
}
