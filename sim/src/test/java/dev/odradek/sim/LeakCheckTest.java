package dev.odradek.sim;

import static dev.odradek.sim.LeakCheck.NOTHING_LEAKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.check.TaskLock;
import dev.odradek.base.check.TaskResources;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.TaskQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeakCheckTest {
    private static final Path FILE = Path.of("/file");

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final SimMachine machine =
            new SimMachine(
                    tasks,
                    new SimNetwork(tasks, new Random(1)),
                    "node",
                    new Random(1),
                    MetadataOrder.JOURNALLED);
    private final TaskQueue queue = machine.start().queue("queue", 10);
    private final TaskLock lock = new TaskLock();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void taskMustReleaseEachHoldOfALock(boolean mayBlock) {
        if (mayBlock) {
            machine.allowBlocking();
        }
        queue.execute(() -> {
            lock.lock();
            assertThat(lock.tryLock()).isTrue();
            lock.unlock();
        });

        NOTHING_LEAKS.assertViolatedBy(tasks::runDue);
        tasks.endBlockedTasks();
    }

    @Test
    void taskIsNotBlamedForTheLockOfItsCaller() {
        queue.execute(() -> {});
        lock.lock();
        try {
            assertThat(tasks.runOne()).isTrue();
        } finally {
            lock.unlock();
        }
    }

    /// The extension has begun a task for this test, so the lock is tracked.
    @Test
    void tracksTheThreadOfATest() {
        lock.lock();
        try {
            assertThat(TaskResources.endTask(0)).containsExactly(lock);
        } finally {
            lock.unlock();
        }
    }

    @Test
    void processMustCloseItsFilesBeforeItExits() throws IOException {
        machine.disk().mount().open(FILE, Disk.Access.WRITE).close();
        machine.exited();
        machine.start();
        var _ = machine.disk().mount().open(FILE, Disk.Access.READ);

        NOTHING_LEAKS.assertViolatedBy(machine::exited);
    }
}
