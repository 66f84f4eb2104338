package dev.odradek.broker.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeWatcherTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final AtomicBoolean changed = new AtomicBoolean();
    private final ChangeWatcher changes = new ChangeWatcher(() -> changed.getAndSet(false), clock);

    private void runCheck() {
        for (int i = 0; i < ChangeWatcher.TICKS_PER_CHECK; i++) {
            changes.tick();
        }
    }

    @Test
    void waitCompletesOnNextChange() {
        var wait = changes.after(changes.version());
        runCheck();
        assertThat(wait).isNotDone();

        changed.set(true);
        runCheck();
        assertThat(wait).isCompleted();
    }

    @Test
    void waitCompletesImmediatelyAfterMissedChange() {
        long seen = changes.version();
        changed.set(true);
        assertThat(changes.after(seen)).isCompleted();
    }

    @Test
    void changeCompletesOnlyEarlierWaits() {
        var earlier = changes.after(changes.version());
        changed.set(true);
        var later = changes.after(changes.version());
        runCheck();

        assertThat(earlier).isCompleted();
        assertThat(later).isNotDone();
    }

    @Test
    void waitsAreBoundedInNumberAndTime() {
        long seen = changes.version();
        var waits =
                Stream.generate(() -> changes.after(seen))
                        .limit(ChangeWatcher.WAITING_MAX)
                        .toList();
        assertThat(changes.after(seen)).isCompleted();

        tasks.runForMs(ChangeWatcher.WAIT_MS_MAX - 1);
        runCheck();
        assertThat(waits).allSatisfy(wait -> assertThat(wait).isNotDone());

        tasks.runForMs(1);
        runCheck();
        assertThat(waits).allSatisfy(wait -> assertThat(wait).isCompleted());
        assertThat(changes.after(seen)).isNotDone();
    }
}
