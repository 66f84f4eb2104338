package dev.odradek.broker.coordinator.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class CheckQueueTest {
    private static final long INTERVAL_MS = 1_000;

    @AutoClose
    private final CapturedLog errors = new CapturedLog(CheckQueue.class.getName(), Level.SEVERE);

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final CheckQueue checks =
            new CheckQueue(
                    tasks.queue("checks", 10),
                    new BugLog(LoggerFactory.getLogger(CheckQueue.class)));
    private int runs;

    @Test
    void repeatsCheckThatThrows() {
        checks.repeat(
                INTERVAL_MS,
                () -> {
                    runs++;
                    throw new IllegalStateException("planted");
                });

        tasks.runForMs(3 * INTERVAL_MS);

        assertThat(runs).isEqualTo(3);
        assertThat(errors.lines()).anyMatch(line -> line.contains("checking open transactions"));
    }

    @Test
    void startsIntervalWhenRunningCheckFails() {
        var running = new CompletableFuture<Void>();
        checks.repeat(INTERVAL_MS, () -> ++runs == 1 ? running : CompletableFuture.allOf());
        tasks.runForMs(5 * INTERVAL_MS);

        running.completeExceptionally(new IllegalStateException("planted"));

        tasks.runForMs(INTERVAL_MS - 1);
        assertThat(runs).isOne();
        tasks.runForMs(1);
        assertThat(runs).isEqualTo(2);
    }
}
