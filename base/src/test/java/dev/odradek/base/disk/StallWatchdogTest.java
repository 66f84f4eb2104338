package dev.odradek.base.disk;

import static dev.odradek.base.disk.DiskThresholds.LARGE_CALL_MS_MAX;
import static dev.odradek.base.disk.DiskThresholds.STALL_MS;
import static dev.odradek.base.disk.StallWatchdog.SAMPLE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The watchdog has no clock, so these tests advance time by running its samples.
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class StallWatchdogTest {
    @TempDir Path directory;
    private final ManualExecutor samples = new ManualExecutor();
    private final ManualExecutor probes = new ManualExecutor();
    private final List<Optional<Stall>> reports = new ArrayList<>();
    private Disk disk;
    private DiskActivity activity;
    private Path file;

    @BeforeEach
    void start() {
        disk = new WatchedDisk(new RealDisk(), List.of(directory, directory.resolve("inner")));
        activity = disk.activity(directory);
        file = directory.resolve("a-0/0.log");
        StallWatchdog.start(
                disk, directory, samples, probes, stall -> reports.add(Optional.ofNullable(stall)));
        samples.runNext();
    }

    private void advanceTime(long ms, boolean probesReturn) {
        for (long passed = 0; passed < ms; passed += SAMPLE_MS) {
            samples.runNext();
            if (probesReturn) {
                probes.runNext();
            }
        }
    }

    @Test
    void reportsStallAndRecovery() {
        try (var _ = activity.begin(DiskOperation.WRITE, file)) {
            advanceTime(STALL_MS, true);
            assertThat(activity.stall()).isNull();
            advanceTime(SAMPLE_MS, true);
            assertThat(activity.stall()).isEqualTo(new Stall(DiskOperation.WRITE, file, STALL_MS));
        }
        advanceTime(SAMPLE_MS, true);

        assertThat(activity.stall()).isNull();
        assertThat(reports).hasSize(2).endsWith(Optional.empty());
    }

    @Test
    void takesNoSamplesWhileTheDirectoryIsIdle() throws IOException {
        assertThat(samples.tasks).isEmpty();

        disk.list(directory);
        disk.list(directory);
        assertThat(samples.tasks).hasSize(1);

        advanceTime(SAMPLE_MS, true);
        assertThat(samples.tasks).isEmpty();
    }

    @Test
    void busyDirectoryIsNotStalled() {
        for (int i = 0; i < 20; i++) {
            try (var _ = activity.begin(DiskOperation.WRITE, file)) {
                advanceTime(STALL_MS, true);
            }
        }
        assertThat(reports).isEmpty();
    }

    @Test
    void largeFlushIsNotStalledWhileProbesReturn() throws IOException {
        try (var _ = activity.begin(DiskOperation.FLUSH, file)) {
            advanceTime(4 * STALL_MS, true);
            assertThat(reports).isEmpty();
            assertThat(disk.list(directory)).isEmpty();

            advanceTime(2 * STALL_MS, false);
            assertThat(activity.stalledMs()).isGreaterThan(STALL_MS);
            assertThat(probes.tasks).hasSize(1);
        }
    }

    @Test
    void endlessFlushIsStalledEvenIfProbesReturn() {
        try (var _ = activity.begin(DiskOperation.FLUSH, file)) {
            advanceTime(LARGE_CALL_MS_MAX, false);
            advanceTime(2 * STALL_MS, true);
            assertThat(activity.stalledMs()).isGreaterThanOrEqualTo(LARGE_CALL_MS_MAX);
        }
    }

    @Test
    void keepsOldestCallWhenSlotsOverflow() {
        var calls = new ArrayList<DiskActivity.Call>();
        calls.add(activity.begin(DiskOperation.RENAME, file));
        advanceTime(SAMPLE_MS, true);
        for (int i = 0; i < 200; i++) {
            calls.add(activity.begin(DiskOperation.READ, file));
        }
        advanceTime(STALL_MS, true);
        assertThat(activity.stall()).isEqualTo(new Stall(DiskOperation.RENAME, file, STALL_MS));

        calls.forEach(DiskActivity.Call::close);
        assertThat(activity.calls()).isEmpty();
    }

    @Test
    void attributesCallToInnermostDirectory() {
        assertThat(disk.activity(directory.resolve("inner/a-0")).directory())
                .isEqualTo(directory.resolve("inner"));
        assertThat(disk.activity(directory.resolve("inner-0"))).isSameAs(activity);
    }

    /// Holds timers, or tasks when used as a pool, until the test runs them.
    private final class ManualExecutor implements TaskQueue, WorkerPool {
        final Queue<Runnable> tasks = new ArrayDeque<>();

        void runNext() {
            Runnable next = tasks.poll();
            if (next != null) {
                next.run();
            }
        }

        @Override
        public String name() {
            return "manual";
        }

        @Override
        public boolean offer(Runnable task) {
            execute(task);
            return true;
        }

        @Override
        public void execute(Runnable task) {
            if (equals(probes)) {
                tasks.add(task);
            } else {
                task.run();
            }
        }

        @Override
        public ScheduledTask schedule(long delayMs, Runnable task) {
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public boolean isOwner() {
            return true;
        }

        @Override
        public void close() {}
    }
}
