package dev.odradek.broker.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LoginDeadlineTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private int ends;

    @Test
    void onlyTheTimeOfTheClientCounts() {
        var deadline = new AuthenticationDeadline(tasks.queue("loop", 1), clock, 30, () -> ends++);
        deadline.resume();
        tasks.runForMs(10);
        deadline.resume();
        tasks.runForMs(10);
        deadline.pause();
        deadline.pause();
        tasks.runForMs(1000);
        deadline.resume();
        tasks.runForMs(9);
        assertThat(ends).isZero();

        tasks.runForMs(1);

        assertThat(ends).isOne();
    }
}
