package dev.odradek.sim;

import static dev.odradek.sim.LeakCheck.NOTHING_LEAKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import dev.odradek.base.check.TaskLock;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.TaskQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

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

    @Test
    void testMustReleaseItsLock() {
        var listener = new SummaryGeneratingListener();

        LauncherFactory.create()
                .execute(request().selectors(selectClass(Leaking.class)).build(), listener);

        var failures = listener.getSummary().getFailures();
        assertThat(failures).hasSize(1);
        NOTHING_LEAKS.assertViolatedBy(() -> {
            throw failures.getFirst().getException();
        });
    }

    /// Run only by [#testMustReleaseItsLock].
    static class Leaking {
        @Test
        void keepsALock() {
            assertThat(new TaskLock().tryLock()).isTrue();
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
