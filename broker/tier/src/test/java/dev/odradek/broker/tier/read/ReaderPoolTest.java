package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReaderPoolTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(7));
    private final ReaderPool pool = new ReaderPool(tasks, clock, () -> 1, 2);

    @Test
    void rejectsTasksAboveTheLimitUntilTheQueueDrains() {
        var first = pool.submit(() -> 1);
        var second = pool.submit(() -> 2);

        assertThat(pool.submit(() -> 3).exceptionNow())
                .hasMessageContaining("remote.log.reader.max.pending.tasks");

        tasks.runDue();
        assertThat(List.of(first.resultNow(), second.resultNow())).containsExactly(1, 2);
        assertThat(pool.isFull()).isFalse();
    }

    @Test
    void skipsACancelledTask() {
        var runs = new AtomicInteger();
        pool.submit(runs::incrementAndGet).cancel(false);

        tasks.runDue();

        assertThat(runs).hasValue(0);
    }

    @Test
    void closeInterruptsACallThatHangs() throws InterruptedException {
        Clock system = Clock.system();
        var real = new ReaderPool(new ThreadTasks(system, (_, _) -> {}), system, () -> 1, 2);
        var started = new CountDownLatch(1);
        CompletableFuture<Boolean> hanging =
                real.submit(() -> {
                    started.countDown();
                    try {
                        return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                    } catch (InterruptedException e) {
                        throw new StoreException(Kind.UNAVAILABLE, "interrupted");
                    }
                });
        assertThat(started.await(1, TimeUnit.MINUTES)).isTrue();

        real.close();

        assertThat(hanging)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining("interrupted");
        assertThat(real.submit(() -> 1)).isCompletedExceptionally();
    }
}
