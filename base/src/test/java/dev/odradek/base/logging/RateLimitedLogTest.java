package dev.odradek.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class RateLimitedLogTest {
    private final RecordedLog recorded = new RecordedLog();
    private final Queue<Runnable> timers = new ArrayDeque<>();

    private static IllegalStateException failure(int number) {
        return new IllegalStateException("offset " + number);
    }

    @Test
    void logsTheFirstMessagesOfAnIntervalAndCountsTheRest() {
        var log = RateLimitedLog.perInterval(recorded.logger(), recorded.clock(), 3, 60_000);

        for (int i = 0; i < 1000; i++) {
            String message = "bad " + i;
            log.warn("malformed", () -> message);
        }
        log.warn("too large", () -> "other");
        recorded.advanceMs(59_999);
        log.warn("malformed", () -> "too early");
        recorded.advanceMs(1);
        log.warn("malformed", () -> "again");
        log.warn("malformed", () -> "and again");

        assertThat(recorded.take(Level.WARN))
                .containsExactly(
                        "bad 0",
                        "bad 1",
                        "bad 2",
                        "other",
                        "again (similar messages suppressed: 998)",
                        "and again");
    }

    @Test
    void groupsFailuresByMessageTypeAndThrowSite() {
        var log = RateLimitedLog.forFailures(recorded.logger());

        log.error("a", failure(1));
        log.error("a", failure(2));
        log.error("b", failure(3));
        log.error("a", new IllegalArgumentException("another type"));
        log.error("a", new IllegalStateException("another site"));

        assertThat(recorded.causes())
                .extracting(Throwable::getMessage)
                .containsExactly("offset 1", "offset 3", "another type", "another site");
    }

    @Test
    void keepsLimitingAFrequentKeyDuringAFloodOfOthers() {
        var log = RateLimitedLog.forFailures(recorded.logger());

        for (int i = 0; i < 5_000; i++) {
            log.error("frequent");
            log.warn("rare " + i);
        }

        assertThat(recorded.take(Level.ERROR)).containsExactly("frequent");
        log.warn("rare 0");
        assertThat(recorded.take(Level.WARN)).as("an evicted key").containsExactly("rare 0");
    }

    @Test
    void onceLogsEachKeyOnce() {
        var log = RateLimitedLog.once(recorded.logger());

        for (int i = 0; i < 4_000; i++) {
            log.warn("problem " + i % 2_000);
        }

        assertThat(recorded.take(Level.WARN)).hasSize(2_000).doesNotHaveDuplicates();
    }

    @Test
    void doesNotBuildSuppressedMessages() {
        var log = RateLimitedLog.once(recorded.logger());

        log.warn(() -> "first");
        log.warn(() -> {
            throw new AssertionError("built a suppressed message");
        });

        assertThat(recorded.take(Level.WARN)).containsExactly("first");
    }

    @Test
    void samplesAfterTheFirstMessages() {
        var log = RateLimitedLog.sampled(recorded.logger(), 2, 100);

        for (int i = 1; i <= 250; i++) {
            log.error("failure " + i);
        }

        assertThat(recorded.take(Level.ERROR))
                .containsExactly(
                        "failure 1",
                        "failure 2",
                        "failure 100 (similar messages suppressed: 97)",
                        "failure 200 (similar messages suppressed: 99)");
    }

    @Test
    void logsFewEventsIndividually() {
        RateLimitedLog log = burstLog();

        logChanges(log, BurstLimit.MESSAGES_MAX);
        timers.remove().run();
        assertThat(recorded.take(Level.INFO)).hasSize(BurstLimit.MESSAGES_MAX);
        assertThat(timers).as("timers while idle").isEmpty();

        logChanges(log, 1);
        assertThat(recorded.take(Level.INFO)).containsExactly("change 0");
    }

    @Test
    void summarizesABurstUntilItEnds() {
        RateLimitedLog log = burstLog();

        logChanges(log, 5_000);
        assertThat(recorded.take(Level.INFO)).hasSize(BurstLimit.MESSAGES_MAX);
        timers.remove().run();
        assertThat(recorded.take(Level.INFO))
                .containsExactly(
                        "Suppressed 4990 messages about changes in the last 5 s; they are logged at DEBUG");

        logChanges(log, 300);
        assertThat(recorded.take(Level.DEBUG)).hasSize(300);
        timers.remove().run();
        assertThat(recorded.take(Level.INFO))
                .containsExactly(
                        "Suppressed 300 messages about changes in the last 5 s; they are logged at DEBUG");

        logChanges(log, 2);
        timers.remove().run();
        assertThat(recorded.take(Level.INFO))
                .containsExactly(
                        "Suppressed 2 messages about changes in the last 5 s; they are logged at DEBUG");

        logChanges(log, 1);
        assertThat(recorded.take(Level.INFO)).containsExactly("change 0");
    }

    private RateLimitedLog burstLog() {
        return RateLimitedLog.forBursts(
                recorded.logger(),
                (delayMs, task) -> {
                    assertThat(delayMs).isEqualTo(5_000);
                    timers.add(task);
                },
                "changes");
    }

    private static void logChanges(RateLimitedLog log, int count) {
        for (int i = 0; i < count; i++) {
            String message = "change " + i;
            log.info(() -> message);
        }
    }
}
