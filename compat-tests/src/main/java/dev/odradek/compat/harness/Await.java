package dev.odradek.compat.harness;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Polls the state of other processes, which offer no event to wait for.
public final class Await {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Duration POLL = Duration.ofMillis(200);

    private Await() {}

    /// Waits until the condition holds. An exception from the condition fails the wait.
    public static void until(String description, Callable<Boolean> condition) {
        until(description, () -> holds(description, condition), Boolean::booleanValue);
    }

    private static boolean holds(String description, Callable<Boolean> condition) {
        try {
            return condition.call();
        } catch (Exception e) {
            throw new AssertionError("Failed while waiting for: " + description, e);
        }
    }

    /// Returns the first observation that satisfies the condition.
    ///
    /// @throws AssertionError with the last observation, if the wait times out
    public static <T> T until(String description, Supplier<T> observe, Predicate<T> condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            T observed = observe.get();
            if (condition.test(observed)) {
                return observed;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError(
                        "Timed out waiting for: " + description + "\nLast observed: " + observed);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
