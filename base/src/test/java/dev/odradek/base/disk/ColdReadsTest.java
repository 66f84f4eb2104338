package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.TestClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ColdReadsTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final Path OTHER_DIRECTORY = Path.of("/data2");

    /// A pool whose tasks the test runs manually.
    private static final class ManualPool implements WorkerPool {
        final ArrayDeque<Runnable> started = new ArrayDeque<>();
        boolean closed;

        @Override
        public String name() {
            return "hand";
        }

        @Override
        public void execute(Runnable task) {
            if (closed) {
                throw new QueueClosedException("hand");
            }
            started.add(task);
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /// A 1 GiB file with no page in memory.
    private static final class ColdFile implements DiskFile {
        final List<Long> loads = new ArrayList<>();
        boolean broken;
        @Nullable IOException failure;

        @Override
        public Path path() {
            return DIRECTORY.resolve("orders-0/0.log");
        }

        @Override
        public int read(ByteBuffer target, long position) {
            throw new AssertionError("read");
        }

        @Override
        public void write(ByteBuffer source, long position) {}

        @Override
        public long write(ByteBuffer[] sources, long position) {
            return 0;
        }

        @Override
        public void force(boolean metadata) {}

        @Override
        public void truncate(long sizeBytes) {}

        @Override
        public long sizeBytes() {
            return 1 << 30;
        }

        @Override
        public boolean isResident(long position, long sizeBytes) {
            return false;
        }

        @Override
        public void load(long position, long sizeBytes) throws IOException {
            if (failure != null) {
                throw failure;
            }
            if (broken) {
                throw new InternalError("a fault in a mapped file");
            }
            loads.add(position);
        }

        @Override
        public void close() {}
    }

    private final ManualPool pool = new ManualPool();
    private final TestClock clock = new TestClock();
    private final ColdReads coldReads = new ColdReads(pool, 8, clock);
    private final ColdFile file = new ColdFile();
    private final FileLease lease = new FileLease(file, new FileCloser(Path.of(""), Runnable::run));
    private final List<String> done = new ArrayList<>();

    private void runAll() {
        while (!pool.started.isEmpty()) {
            pool.started.remove().run();
        }
    }

    @Test
    void limitsWorkersPerDirectory() {
        for (int i = 0; i < 100; i++) {
            assertThat(coldReads.execute(DIRECTORY, () -> done.add("here"))).isTrue();
        }
        int workersPerDirectory = pool.started.size();
        assertThat(coldReads.execute(OTHER_DIRECTORY, () -> done.add("elsewhere"))).isTrue();

        assertThat(workersPerDirectory).isEqualTo(8);
        assertThat(pool.started).hasSize(workersPerDirectory + 1);
        pool.started.removeLast().run();
        assertThat(done).containsExactly("elsewhere");
        runAll();
        assertThat(done).hasSize(101);
        assertThat(coldReads.waits()).isEqualTo(101);
    }

    @Test
    void reportsStallWhileNoReadCompletes() {
        coldReads.execute(DIRECTORY, () -> {});
        assertThat(coldReads.isStalled(DIRECTORY)).isFalse();

        clock.advanceMs(DiskThresholds.NO_PROGRESS_MS + 1);
        coldReads.execute(DIRECTORY, () -> {});
        assertThat(coldReads.isStalled(DIRECTORY)).isTrue();
        assertThat(coldReads.isStalled(OTHER_DIRECTORY)).isFalse();

        runAll();
        clock.advanceMs(DiskThresholds.NO_PROGRESS_MS + 1);
        assertThat(coldReads.isStalled(DIRECTORY)).isFalse();
        assertThat(coldReads.isIdle()).isTrue();
    }

    private void onDiskError(IOException error) {
        done.add("disk error");
    }

    @Test
    void reportsADiskErrorButNotAClosedFile() {
        for (IOException failure : List.of(new ClosedChannelException(), new IOException("EIO"))) {
            file.failure = failure;
            coldReads.load(lease, 0, 1, this::onDiskError, _ -> done.add("failed"));
            runAll();
        }

        assertThat(done).containsExactly("failed", "disk error", "failed");
    }

    @Test
    void runsLoadsBeforePrefetches() {
        coldReads.prefetch(lease, 0);
        coldReads.load(lease, 500, 10, this::onDiskError, _ -> done.add("loaded"));

        runAll();

        assertThat(file.loads).containsExactly(500L, 0L);
        assertThat(done).containsExactly("loaded");
    }

    @Test
    void deduplicatesPendingPrefetchesOfSameRange() {
        coldReads.prefetch(lease, 0);
        coldReads.prefetch(lease, 1_000);
        runAll();
        assertThat(file.loads).containsExactly(0L);

        coldReads.prefetch(lease, 1_000);
        runAll();
        assertThat(file.loads).containsExactly(0L, 1_000L);
    }

    @Test
    void doesNotPrefetchPastEndOfFile() {
        coldReads.prefetch(lease, (1 << 30) - 10);

        assertThat(pool.started).isEmpty();
    }

    @Test
    void failsRequestsAfterClose() {
        coldReads.close();

        assertThat(coldReads.execute(DIRECTORY, () -> done.add("never"))).isFalse();
        coldReads.load(
                lease, 0, 1, this::onDiskError, failure -> done.add(String.valueOf(failure)));
        coldReads.prefetch(lease, 0);

        assertThat(done).hasSize(1).first().asString().contains("the node is shutting down");
    }

    @Test
    void notifiesCallbackWhenLoadThrowsError() {
        file.broken = true;
        coldReads.load(
                lease, 0, 1, this::onDiskError, failure -> done.add(String.valueOf(failure)));

        assertThatThrownBy(this::runAll).isInstanceOf(InternalError.class);

        assertThat(done).hasSize(1).first().asString().contains("This is a bug");
    }

    @Test
    void failedTaskDoesNotBlockLaterTasks() {
        for (int i = 0; i < 10; i++) {
            coldReads.execute(
                    DIRECTORY,
                    () -> {
                        throw new IllegalStateException("a bug");
                    });
        }
        coldReads.execute(DIRECTORY, () -> done.add("after"));

        for (int i = 0; i < 20 && !pool.started.isEmpty(); i++) {
            try {
                pool.started.remove().run();
            } catch (IllegalStateException e) {
                // A real pool would log the exception and continue.
            }
        }

        assertThat(done).containsExactly("after");
    }
}
