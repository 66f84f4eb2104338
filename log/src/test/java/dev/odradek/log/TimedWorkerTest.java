package dev.odradek.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskThresholds;
import dev.odradek.base.disk.TimedWorker;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests how long a caller waits for many tasks, on a simulated machine whose disk is slow.
class TimedWorkerTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final int TASKS = 200;

    private final SimClock clock = new SimClock();
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimTasks tasks = new SimTasks(clock, random.split());
    private final SimMachine machine =
            new SimMachine(
                    tasks,
                    new SimNetwork(tasks, random.split()),
                    "node",
                    random.split(),
                    MetadataOrder.JOURNALLED);
    private int finished;
    private int awaited;
    private long waitedMs;

    @AfterEach
    void endBlockedTasks() {
        tasks.endBlockedTasks();
    }

    private void runTasks(long meanCallMs) {
        machine.device(DIRECTORY).slowDown(meanCallMs, 0);
        SimProcess process = machine.start();
        Disk disk = machine.disk().mount();
        var worker = new TimedWorker(clock, process.pool("worker", 1), () -> false);
        process.queue("caller", 1)
                .execute(() -> {
                    long startMs = clock.monotonicMs();
                    for (int i = 0; i < TASKS; i++) {
                        awaited += worker.run(() -> createDirectory(disk)) ? 1 : 0;
                    }
                    waitedMs = clock.monotonicMs() - startMs;
                });
        tasks.runForMs(10 * TASKS * meanCallMs);
        assertThat(finished).isEqualTo(TASKS);
    }

    private void createDirectory(Disk disk) {
        try {
            disk.createDirectories(DIRECTORY);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        finished++;
    }

    @Test
    void slowTasksShareOneTimeout() {
        runTasks(150);
        assertThat(waitedMs)
                .isBetween(DiskThresholds.CALLER_WAIT_MS, 2 * DiskThresholds.CALLER_WAIT_MS);
    }

    @Test
    void waitsForAnyNumberOfFastTasks() {
        runTasks(10);
        assertThat(awaited).isEqualTo(TASKS);
        assertThat(waitedMs).isGreaterThan(DiskThresholds.CALLER_WAIT_MS);
    }
}
