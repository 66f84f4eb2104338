package dev.odradek.compat.harness;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Polls the state of other processes, which offer no event to wait for. An exception from an
/// observation fails the wait.
///
/// The pause between observations doubles from 5 to 200 ms, so that a short wait ends early and a
/// long one leaves the processors to the nodes.
public final class Await {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final long FIRST_PAUSE_MS = 5;
    private static final long MAX_PAUSE_MS = 200;

    private Await() {}

    /// Like [Wait#until(String, Callable)], with a timeout that only a hung test reaches.
    public static void until(String description, Callable<Boolean> condition) {
        within(TIMEOUT).until(description, condition);
    }

    /// Like [Wait#until(String, Callable, Predicate)], with the same timeout.
    public static <T> T until(String description, Callable<T> observe, Predicate<T> condition) {
        return within(TIMEOUT).until(description, observe, condition);
    }

    public static Wait within(Duration timeout) {
        return new Wait(timeout, FIRST_PAUSE_MS, MAX_PAUSE_MS, () -> "");
    }

    /// Lets time pass that is part of a scenario, such as the length of a fault or a measurement.
    /// Not for awaiting a condition. Returns early if the thread is interrupted.
    public static void pauseMs(long ms) {
        try {
            Thread.sleep(Duration.ofMillis(ms));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// The options of a wait. Each call that waits has the whole timeout.
    public record Wait(Duration timeout, long firstPauseMs, long maxPauseMs, Supplier<?> context) {
        /// Sets a fixed pause, for a wait that is timed or must react at once.
        public Wait everyMs(long pauseMs) {
            return new Wait(timeout, pauseMs, pauseMs, context);
        }

        /// Adds to the message of a timeout, for example the output of a node.
        public Wait showing(Supplier<?> details) {
            return new Wait(timeout, firstPauseMs, maxPauseMs, details);
        }

        /// Waits until the condition holds.
        public void until(String description, Callable<Boolean> condition) {
            until(description, condition, Boolean::booleanValue);
        }

        /// Returns the first observation that satisfies the condition.
        ///
        /// @throws AssertionError with the last observation, if the wait times out
        public <T> T until(String description, Callable<T> observe, Predicate<T> condition) {
            Outcome<T> outcome = poll(description, observe, condition);
            if (!outcome.isSatisfied()) {
                throw new AssertionError(
                        "Timed out after %s waiting for: %s\nLast observed: %s\n%s"
                                .formatted(
                                        timeout, description, outcome.observed(), context.get()));
            }
            return outcome.observed();
        }

        /// Returns the first observation that satisfies the condition, or the last one if the wait
        /// times out. The caller asserts on it.
        public <T> T settled(String description, Callable<T> observe, Predicate<T> condition) {
            return poll(description, observe, condition).observed();
        }

        /// Repeats a step that blocks, such as a consumer's poll, without pauses until the
        /// condition holds.
        public void repeatUntil(String description, Callable<Boolean> condition, Runnable step) {
            everyMs(0)
                    .until(
                            description,
                            () -> {
                                boolean holds = condition.call();
                                if (!holds) {
                                    step.run();
                                }
                                return holds;
                            });
        }

        private <T> Outcome<T> poll(
                String description, Callable<T> observe, Predicate<T> condition) {
            long deadline = System.nanoTime() + timeout.toNanos();
            try {
                for (long pauseMs = firstPauseMs; ; pauseMs = Math.min(2 * pauseMs, maxPauseMs)) {
                    T observed = observe.call();
                    boolean isSatisfied = condition.test(observed);
                    if (isSatisfied || System.nanoTime() - deadline >= 0) {
                        return new Outcome<>(observed, isSatisfied);
                    }
                    Thread.sleep(pauseMs);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("Interrupted while waiting for: " + description, e);
            } catch (Exception e) {
                throw new AssertionError("Failed while waiting for: " + description, e);
            }
        }
    }

    private record Outcome<T>(T observed, boolean isSatisfied) {}
}
