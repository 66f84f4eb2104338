package dev.odradek.controller.balance;

import dev.odradek.balance.Obstacle;
import dev.odradek.base.check.OwnedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Logs each obstacle once, although every plan reports it.
@OwnedBy("the controller's queue")
final class ObstacleLog {
    /// An obstacle that has been absent for this long is new again.
    private static final long FORGET_AFTER_MS = 10 * 60_000;

    /// The counts, sizes and times in an explanation change from plan to plan.
    private static final Pattern DIGITS = Pattern.compile("\\d+");

    private final Map<String, Long> lastSeenMs = new HashMap<>();

    void log(List<Obstacle> obstacles, long nowMs) {
        for (Obstacle obstacle : remember(obstacles, nowMs)) {
            String goal = MoveLedger.lowerCase(obstacle.goal());
            if (obstacle.needsOperator()) {
                BalancerLog.LOG.warn(
                        "The balancer is blocked (goal {}): {}", goal, obstacle.explanation());
            } else {
                BalancerLog.LOG.info(
                        "The balancer is waiting (goal {}): {}", goal, obstacle.explanation());
            }
        }
    }

    /// Notes the current obstacles, and returns the new ones.
    List<Obstacle> remember(List<Obstacle> obstacles, long nowMs) {
        lastSeenMs.values().removeIf(seenMs -> nowMs - seenMs >= FORGET_AFTER_MS);
        var fresh = new ArrayList<Obstacle>();
        for (Obstacle obstacle : obstacles) {
            String wording = DIGITS.matcher(obstacle.explanation()).replaceAll("");
            if (lastSeenMs.put(obstacle.goal().name() + obstacle.brokerId() + wording, nowMs)
                    == null) {
                fresh.add(obstacle);
            }
        }
        return fresh;
    }
}
