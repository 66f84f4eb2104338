package dev.odradek.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimDeviceTest {
    private static final Path SLOW = Path.of("/slow");
    private static final Path FAST = Path.of("/fast");

    private final SimClock clock = new SimClock();
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimTasks tasks = new SimTasks(clock, random);
    private final SimMachine machine =
            new SimMachine(
                    tasks, new SimNetwork(tasks, random), "node", random, MetadataOrder.JOURNALLED);
    private final SimProcess process = machine.start();
    private final Disk disk = machine.disk().mount();
    private final SimDevice device = machine.device(SLOW);
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void createDirectories() throws IOException {
        disk.createDirectories(SLOW);
        disk.createDirectories(FAST);
    }

    @AfterEach
    void endBlockedTasks() {
        tasks.endBlockedTasks();
    }

    @Test
    void stallBlocksOnlyTheQueueThatNeedsTheDevice() {
        device.stall();
        TaskQueue blocked = process.queue("blocked", 10);
        blocked.execute(() -> write(SLOW, "slow"));
        blocked.execute(() -> note("next"));
        process.queue("other", 10).execute(() -> write(FAST, "fast"));

        resumeAfter(500);

        assertThat(events).containsExactly("fast at 0", "slow at 500", "next at 500");
    }

    @Test
    void poolRunsAsManyBlockedTasksAsItHasThreads() {
        device.stall();
        WorkerPool pool = process.pool("pool", 2);
        for (int i = 0; i < 3; i++) {
            pool.execute(() -> {
                note("started");
                flush(SLOW);
            });
        }

        resumeAfter(500);

        assertThat(events).containsExactly("started at 0", "started at 0", "started at 500");
    }

    @Test
    void slowFlushTakesVirtualTime() {
        device.slowDown(0, 100);
        process.queue("queue", 10)
                .execute(() -> {
                    write(SLOW, "written");
                    flush(SLOW);
                    note("flushed");
                });

        tasks.runUntil(() -> events.size() == 2, 1_000);

        assertThat(events).startsWith("written at 0");
        assertThat(clock.monotonicMs()).isBetween(50L, 150L);
    }

    @Test
    void normalFlushTakesEffectOnlyAfterSomeTime() {
        device.normalFlushNanos(10_000_000);
        List<Long> effectNanos = new ArrayList<>();
        machine.disk().onCall((_, _) -> effectNanos.add(clock.nanoTime()));
        long startNanos = clock.nanoTime();
        process.queue("queue", 10)
                .execute(() -> {
                    flush(SLOW);
                    note("flushed");
                });

        tasks.runUntil(() -> !events.isEmpty(), 1_000);

        assertThat(effectNanos.getLast()).isStrictlyBetween(startNanos, clock.nanoTime());
        assertThat(clock.nanoTime() - startNanos).isLessThan(20_000_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedTaskKeepsItsLocks(boolean isMonitor) {
        Consumer<Runnable> locked = lock(isMonitor);
        device.stall();
        process.queue("holder", 10).execute(() -> locked.accept(() -> write(SLOW, "holder")));
        for (int i = 1; i <= 3; i++) {
            String name = "waiter" + i;
            process.queue(name, 10).schedule(i, () -> locked.accept(() -> note(name)));
        }

        resumeAfter(500);

        assertThat(events)
                .containsExactly(
                        "holder at 500", "waiter1 at 500", "waiter2 at 500", "waiter3 at 500");
    }

    @Test
    void pausedProcessContinuesOnlyWhenResumed() {
        device.stall();
        process.queue("queue", 10).execute(() -> write(SLOW, "written"));
        tasks.runDue();
        process.pause();

        resumeAfter(500);
        tasks.runForMs(100);
        process.resume();
        tasks.runDue();

        assertThat(events).containsExactly("written at 600");
    }

    @Test
    void killUnwindsBlockedTasksWithoutTheirWrites() {
        device.stall();
        process.queue("queue", 10)
                .execute(() -> {
                    try {
                        write(SLOW, "written");
                    } finally {
                        note("unwound");
                    }
                });
        tasks.runForMs(100);

        machine.kill();
        resumeAfter(500);

        assertThat(events).containsExactly("unwound at 100");
        assertThat(machine.disk().mount().exists(SLOW.resolve("file"))).isFalse();
    }

    @Test
    void closeWaitsForBlockedTasksUntilTimeout() {
        device.stall();
        WorkerPool pool = process.pool("pool", 1);
        pool.execute(() -> write(SLOW, "written"));
        process.queue("closer", 10)
                .execute(() -> {
                    pool.close(200);
                    note("gave up");
                    pool.close();
                    note("closed");
                });

        resumeAfter(500);

        assertThat(events).containsExactly("gave up at 200", "written at 500", "closed at 500");
    }

    @Test
    void loopContinuesWithoutAnOverdueCall() {
        device.stall();
        TaskQueue loop = process.loop("loop");
        loop.execute(() -> loop.runDetached(call(loop, () -> write(SLOW, "written"))));
        loop.schedule(1, () -> note("timer"));

        tasks.runUntil(() -> events.size() == 2, 1_000);
        long overdueMs = clock.monotonicMs();
        resumeAfter(500 - overdueMs);

        assertThat(overdueMs).isBetween(20L, 40L);
        assertThat(events)
                .containsExactly(
                        "overdue at " + overdueMs,
                        "timer at " + overdueMs,
                        "written at 500",
                        "complete at 500");
    }

    @Test
    void fastCallRunsAfterTheTaskThatSubmittedIt() {
        TaskQueue loop = process.loop("loop");
        loop.execute(() -> {
            loop.runDetached(call(loop, () -> write(FAST, "written")));
            note("submitted");
        });

        tasks.runForMs(100);

        assertThat(events).containsExactly("submitted at 0", "written at 0", "complete at 0");
    }

    @Test
    void reportsWriteOnLoop() {
        process.loop("loop").execute(() -> write(FAST, "written"));

        assertThatThrownBy(tasks::runDue).hasMessageStartingWith("LoopsNeverWait: loop calls OPEN");
    }

    @Test
    void reportsFlushInDetachedCall() {
        TaskQueue loop = process.loop("loop");
        loop.execute(() -> loop.runDetached(call(loop, () -> flush(FAST))));

        assertThatThrownBy(tasks::runDue).hasMessageStartingWith("LoopsNeverWait: loop calls SYNC");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsLoopThatWaitsForLockOfBlockedTask(boolean isMonitor) {
        Consumer<Runnable> locked = lock(isMonitor);
        device.stall();
        process.queue("holder", 10).execute(() -> locked.accept(() -> flush(SLOW)));
        process.loop("loop").schedule(1, () -> locked.accept(() -> note("locked")));

        assertThatThrownBy(() -> tasks.runForMs(100))
                .hasMessageStartingWith("LoopsNeverWait: loop waits at");
    }

    private static Consumer<Runnable> lock(boolean isMonitor) {
        var lock = new ReentrantLock();
        if (isMonitor) {
            return work -> {
                synchronized (lock) {
                    work.run();
                }
            };
        }
        return work -> {
            lock.lock();
            try {
                work.run();
            } finally {
                lock.unlock();
            }
        };
    }

    private BlockingCall call(TaskQueue loop, Runnable work) {
        return new BlockingCall() {
            @Override
            public void run() {
                assertThat(loop.isOwner()).isFalse();
                work.run();
            }

            @Override
            public void overdue() {
                note("overdue");
            }

            @Override
            public void complete() {
                loop.checkOwner();
                note("complete");
            }
        };
    }

    private void resumeAfter(long ms) {
        tasks.runForMs(ms);
        device.resume();
        tasks.runDue();
    }

    private void write(Path directory, String event) {
        try (DiskFile file = disk.open(directory.resolve("file"), Disk.Access.WRITE)) {
            file.write(ByteBuffer.allocate(1), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        note(event);
    }

    private void flush(Path directory) {
        try {
            disk.syncDirectory(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void note(String event) {
        events.add(event + " at " + clock.monotonicMs());
    }
}
