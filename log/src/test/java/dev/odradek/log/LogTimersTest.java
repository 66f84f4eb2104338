package dev.odradek.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class LogTimersTest {
    private final SimTasks tasks = new SimTasks(new SimClock(), new SplittableRandom(1));
    private final LogTimers timers = new LogTimers(tasks);
    private final List<String> done = new ArrayList<>();

    @Test
    void runsATaskAfterItsDelay() {
        timers.schedule(10, () -> done.add("later"));

        tasks.runForMs(9);
        assertThat(done).isEmpty();
        tasks.runForMs(1);
        assertThat(done).containsExactly("later");
    }

    @Test
    void closeWaitsForSubmittedTasksAndDiscardsScheduledOnes() {
        timers.run(() -> done.add("submitted"));
        timers.queue().schedule(10, () -> done.add("scheduled"));

        timers.close();

        assertThat(done).containsExactly("submitted");
        tasks.runForMs(10);
        assertThat(done).containsExactly("submitted");
    }
}
