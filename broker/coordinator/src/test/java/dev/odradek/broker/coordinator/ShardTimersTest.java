package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.shard.TimerKey;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardTimersTest {
    private record Named(String name) implements TimerKey {}

    private static final TimerKey KEY = new Named("a");

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ShardTimers timers = new ShardTimers(tasks.queue("shard", 10), clock);
    private final List<TimerKey> fired = new ArrayList<>();

    @BeforeEach
    void listen() {
        timers.onTimer(fired::add);
    }

    @Test
    void postponedTimerFiresAtNewDeadline() {
        timers.schedule(KEY, 100);
        tasks.runForMs(60);
        assertThat(timers.postpone(KEY, 100)).isTrue();
        tasks.runForMs(99);
        assertThat(fired).isEmpty();
        tasks.runForMs(1);
        assertThat(fired).containsExactly(KEY);
    }

    @Test
    void longestDelayNeitherFiresNorStopsOtherTimers() {
        tasks.runForMs(10);
        timers.schedule(new Named("never"), Long.MAX_VALUE);
        timers.schedule(KEY, 100);

        tasks.runForMs(100);

        assertThat(fired).containsExactly(KEY);
    }

    @Test
    void cannotPostponeInactiveTimer() {
        assertThat(timers.postpone(KEY, 100)).isFalse();
        timers.schedule(KEY, 100);
        timers.cancel(KEY);
        assertThat(timers.postpone(KEY, 100)).isFalse();
        timers.schedule(KEY, 10);
        tasks.runForMs(10);
        assertThat(fired).containsExactly(KEY);
        assertThat(timers.postpone(KEY, 100)).isFalse();
    }

    @Test
    void postponesToTheSameDeadline() {
        timers.schedule(KEY, 100);

        assertThat(timers.postpone(KEY, 100)).isTrue();
    }

    @Test
    void timerSurvivesTheCleanupOfManyCanceledOnes() {
        timers.schedule(KEY, 100);
        for (int i = 0; i < 2_000; i++) {
            timers.schedule(new Named("canceled"), 50);
            timers.cancel(new Named("canceled"));
        }

        tasks.runForMs(100);

        assertThat(fired).containsExactly(KEY);
    }

    @Test
    void cancelingAllTimersLeavesNoTaskAndNothingToPostpone() {
        timers.schedule(KEY, 100);
        timers.schedule(new Named("earlier"), 50);

        timers.cancelAll();
        tasks.runForMs(100);

        assertThat(tasks.steps()).isZero();
        assertThat(timers.postpone(KEY, 100)).isFalse();
    }

    @Test
    void onlyScheduleMovesDeadlineEarlier() {
        timers.schedule(KEY, 100);
        assertThat(timers.postpone(KEY, 50)).isFalse();
        timers.schedule(KEY, 50);
        tasks.runForMs(50);
        assertThat(fired).containsExactly(KEY);
    }
}
