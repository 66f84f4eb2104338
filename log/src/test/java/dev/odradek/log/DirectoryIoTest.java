package dev.odradek.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class DirectoryIoTest {
    private static final List<Path> PATHS = List.of(Path.of("/a"), Path.of("/b"));

    private final SimClock clock = new SimClock();
    private final Random random = new Random(1);
    private final SimTasks simulated = new SimTasks(clock, random);
    private final Map<String, IntSupplier> limits = new HashMap<>();
    private final List<Long> requestWaitsMs = new ArrayList<>();
    private int ioThreads = 8;

    @Test
    void poolsFollowTheCurrentThreadLimits() {
        try (var _ = open()) {
            ioThreads = 1;

            assertThat(limits)
                    .extractingByKeys(
                            "log-write-1", "log-flush-1", "log-worker-1", "directory-request-1")
                    .map(IntSupplier::getAsInt)
                    .containsExactly(1, 8, 2, 4);
        }
    }

    @Test
    void closeRunsTheTasksThatPendingTasksSubmit() {
        var done = new ArrayList<String>();
        DirectoryIo io = open();
        io.requests().execute(() -> io.awaitedFlush(0, () -> io.run(() -> done.add("request"))));
        io.changes().submit(() -> io.run(() -> done.add("change")));

        io.close();

        assertThat(done).containsExactlyInAnyOrder("request", "change");
    }

    @Test
    void waitsForRequestsOnceAndWithALimit() {
        DirectoryIo io = open();

        io.closeRequests();
        io.close();

        assertThat(requestWaitsMs).containsExactly(WorkerPool.CLOSE_TIMEOUT_MS);
    }

    private DirectoryIo open() {
        var tasks = new RecordingTasks();
        var timers = new LogTimers(tasks);
        var disk = new SimDisk(random, clock, MetadataOrder.JOURNALLED);
        var handles = new HandleCache(disk.mount(), 20);
        var environment =
                new LogEnvironment(
                        clock,
                        handles,
                        timers,
                        random,
                        ProducerSettings.defaults(),
                        new Timer(clock),
                        _ -> false);
        var threads = new DirectoryIo.Threads(() -> 1, () -> ioThreads, () -> ioThreads, () -> 4);
        return new DirectoryIo(environment, tasks, timers, threads, PATHS, PATHS.getLast());
    }

    private final class RecordingTasks implements Tasks {
        @Override
        public TaskQueue queue(String name, int capacity) {
            return simulated.queue(name, capacity);
        }

        @Override
        public WorkerPool pool(String name, int threads) {
            return simulated.pool(name, threads);
        }

        @Override
        public WorkerPool pool(String name, IntSupplier threads) {
            limits.put(name, threads);
            WorkerPool pool = simulated.pool(name, threads);
            return name.startsWith("directory-request")
                    ? new RequestPool(pool, requestWaitsMs)
                    : pool;
        }
    }

    /// Records the time limit of each call that closes the pool.
    private record RequestPool(WorkerPool pool, List<Long> waitsMs) implements WorkerPool {
        @Override
        public String name() {
            return pool.name();
        }

        @Override
        public void execute(Runnable task) {
            pool.execute(task);
        }

        @Override
        public void close() {
            close(Long.MAX_VALUE);
        }

        @Override
        public void close(long timeoutMs) {
            waitsMs.add(timeoutMs);
            pool.close();
        }
    }
}
