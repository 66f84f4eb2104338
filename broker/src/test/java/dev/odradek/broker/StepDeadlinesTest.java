package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.node.StartFailedException;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StepDeadlinesTest {
    private static final long YEAR_MS = 365L * 24 * 60 * 60 * 1000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final StepDeadlines deadlines = new StepDeadlines(tasks.queue("timers", 10), clock);

    @Test
    void stepsShareTheirDeadline() {
        StepDeadlines.Deadline deadline = deadlines.within(5_000);
        tasks.runForMs(4_000);
        var step = deadlines.orFail("be seen", new CompletableFuture<Void>(), deadline);

        tasks.runForMs(999);
        assertThat(step).isNotDone();
        tasks.runForMs(1);
        assertThatThrownBy(step::join)
                .hasCause(new StartFailedException("Could not be seen within 5000 ms"));
    }

    @Test
    void maximumDeadlineNeverExpires() {
        StepDeadlines.Deadline deadline = deadlines.within(Long.MAX_VALUE);
        tasks.runForMs(1);
        var step = deadlines.orFail("be seen", new CompletableFuture<Void>(), deadline);

        tasks.runForMs(YEAR_MS);
        assertThat(step).isNotDone();
    }
}
