package dev.odradek.broker.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AuthenticationDeadlineTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private int expirations;

    @Test
    void excludesPausedTimeFromDeadline() {
        var deadline =
                new AuthenticationDeadline(tasks.queue("loop", 1), clock, 30, () -> expirations++);
        deadline.resume();
        tasks.runForMs(10);
        deadline.resume();
        tasks.runForMs(10);
        deadline.pause();
        deadline.pause();
        tasks.runForMs(1000);
        deadline.resume();
        tasks.runForMs(9);
        assertThat(expirations).isZero();

        tasks.runForMs(1);

        assertThat(expirations).isOne();
    }
}
