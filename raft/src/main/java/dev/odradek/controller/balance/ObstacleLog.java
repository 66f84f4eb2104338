package dev.odradek.controller.balance;

import dev.odradek.balance.Obstacle;
import dev.odradek.base.check.OwnedBy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.event.Level;

/// Logs each obstacle once, although every plan reports it.
@OwnedBy("the controller's queue")
final class ObstacleLog {
    /// An obstacle that has been absent for this long is new again.
    private static final long FORGET_AFTER_MS = 10 * 60_000;

    /// The counts, sizes and times in an explanation change from plan to plan.
    private static final Pattern DIGITS = Pattern.compile("\\d+");

    private final Map<String, Long> lastSeenMs = new HashMap<>();

    void log(List<Obstacle> obstacles, long nowMs) {
        lastSeenMs.values().removeIf(seenMs -> nowMs - seenMs >= FORGET_AFTER_MS);
        for (Obstacle obstacle : obstacles) {
            String key =
                    obstacle.goal().name()
                            + obstacle.brokerId()
                            + DIGITS.matcher(obstacle.explanation()).replaceAll("");
            if (lastSeenMs.put(key, nowMs) == null) {
                BalanceControl.LOG
                        .atLevel(obstacle.needsOperator() ? Level.WARN : Level.INFO)
                        .log(
                                "The balancer {} (goal {}): {}",
                                obstacle.needsOperator() ? "is blocked" : "is waiting",
                                MoveLedger.lowerCase(obstacle.goal()),
                                obstacle.explanation());
            }
        }
    }
}
