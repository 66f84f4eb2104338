package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.sim.DiskCall;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what a shutdown releases, and how many flushes it takes.
final class LogShutdownTest {
    private final MachineNode node = new MachineNode();

    @BeforeEach
    void open() {
        node.open();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void createLogs(int count) {
        for (int i = 0; i < count; i++) {
            node.create(i, A, 2);
        }
    }

    private void assertReleased(PartitionLog log) throws IOException {
        assertThat(node.openExecutors()).isEmpty();
        assertThat(node.disk.openFiles()).isEmpty();
        assertThat(node.mount().tryLock(A.resolve(LockFile.NAME))).isNotNull();
        assertThat(node.directory(A).fileSystem().flush()).as("the file system is open").isFalse();
        assertThatThrownBy(() -> TestNode.values(log)).isInstanceOf(LogFailureException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasesAllThreadsFilesAndLocks(boolean isClean) throws IOException {
        PartitionLog log = node.create(0, A, 2);
        node.directories.cleaner().start(CleanerLimits.defaults());

        if (isClean) {
            node.stop();
        } else {
            node.directories.abandon();
        }

        assertReleased(log);
    }

    @Test
    void releasesADirectoryThatWasNeverInUse() throws IOException {
        createLogs(1);
        node.stop();
        node.load();

        node.directories.close(-1);

        assertReleased(node.log(0));
    }

    @Test
    void requestWorkersCloseAheadOfTheLogs() {
        node.directories.closeRequestWorkers();

        assertThat(node.openExecutors())
                .contains("log-write-0")
                .noneMatch(name -> name.startsWith("directory-request"));
    }

    @Test
    void copiesNothingForQueuedMoves() {
        createLogs(2);
        node.directories.moves().limits(1, Double.MAX_VALUE);
        node.move(0, B);
        node.move(1, B);

        node.stop();

        assertThat(node.directories.futures())
                .extracting(PartitionLog::logEndOffset)
                .containsExactly(0L, 0L);
    }

    @Test
    void flushesFewDirtyLogsIndividually() {
        createLogs(2 * GroupFlush.LOGS_MIN);
        node.stop();
        node.open();
        for (int i = 0; i < GroupFlush.LOGS_MIN - 1; i++) {
            MovingNode.append(node.log(i), 1, 0);
        }
        List<Path> fileSystemSyncs = node.record(DiskCall.SYNC_FILE_SYSTEM);

        node.stop();

        assertThat(fileSystemSyncs).isEmpty();
    }

    @Test
    void makesManyDirtyLogsDurableWithoutAFlushEach() {
        createLogs(GroupFlush.LOGS_MIN);
        List<Path> forced = node.record(DiskCall.FORCE);

        node.stop();

        assertThat(forced).noneMatch(path -> path.toString().contains("orders"));
        assertPartitionsDurable();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void makesManyLogsDurableIfASyncOfTheFileSystemProvesNothing(int nth) {
        createLogs(GroupFlush.LOGS_MIN);
        var syncs = new AtomicInteger();
        node.disk.onCall((call, _) -> {
            if (call == DiskCall.SYNC_FILE_SYSTEM && syncs.incrementAndGet() == nth) {
                node.disk.reportsFailedWrites(false);
            }
        });

        node.stop();

        assertThat(syncs).hasValue(nth);
        assertPartitionsDurable();
    }

    @Test
    void individualFlushesOfManyLogsOverlap() {
        createLogs(2 * GroupFlush.LOGS_MIN);
        node.disk.reportsFailedWrites(false);
        node.machine.device(A).slowDown(0, 100);

        assertThat(node.timeMs(node::stop)).isLessThan(4_000);
    }

    private void assertPartitionsDurable() {
        for (PartitionLog log : node.directories.all()) {
            List<String> names = node.disk.peekNames(log.directory());
            assertThat(names).contains("00000000000000000002.snapshot", EpochCheckpoint.FILE_NAME);
            for (String name : names) {
                Path file = log.directory().resolve(name);
                assertThat(node.disk.durable(file)).as("%s", file).isEqualTo(node.disk.peek(file));
            }
        }
    }
}
