package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests background flushes of many logs with one sync of their file system.
final class GroupFlushTest {
    private final MachineNode node = new MachineNode();

    @BeforeEach
    void createLogs() {
        node.open();
        for (int i = 0; i < GroupFlush.LOGS_MIN; i++) {
            node.create(i, A, 1);
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    private WriteBack writeBack() {
        return node.directories.writeBack(A);
    }

    private void assertFlushed() {
        assertThat(node.directories.all()).extracting(PartitionLog::recoveryPoint).containsOnly(1L);
    }

    @Test
    void syncsNoLogIndividually() {
        var calls = new HashSet<DiskCall>();
        node.disk.onCall((call, _) -> calls.add(call));

        writeBack().round();

        assertFlushed();
        assertThat(calls).doesNotContain(DiskCall.FORCE, DiskCall.SYNC_DIRECTORY);
    }

    @Test
    void epochsAreDurableIfTheSecondSyncFails() {
        node.disk.fail(DiskCall.SYNC_FILE_SYSTEM, A::equals, 2, DiskError.INPUT_OUTPUT);
        node.before(DiskCall.RENAME, _ -> true, () -> node.disk.reportsFailedWrites(false));

        writeBack().round();

        assertFlushed();
        for (PartitionLog log : node.directories.all()) {
            assertThat(node.disk.durable(log.directory().resolve(EpochCheckpoint.FILE_NAME)))
                    .isEqualTo(EpochCheckpoint.encode(log.epochs().entries()));
        }
    }

    @Test
    void syncsTheRecordsOfAnEarlierProcessIndividually() throws IOException {
        node.open();
        List<Path> forced = node.record(DiskCall.FORCE);

        new GroupFlush(node.mount(), node.directory(A).fileSystem(), Iterable::forEach)
                .flush(List.of(node.log(0)));

        assertThat(forced).contains(A.resolve("orders-0/00000000000000000000.log"));
    }

    @Test
    void flushesTheRecordsOfAnEarlierProcessInParallel() {
        node.open();
        node.machine.device(A).slowDown(0, 10);
        var paths = node.record(DiskCall.FORCE);

        node.timeMs(writeBack()::round);

        assertFlushed();
        List<Path> logs = paths.stream().map(Path::getParent).toList();
        assertThat(logs.subList(0, logs.lastIndexOf(logs.getFirst())))
                .as("logs flushed while the first flush runs")
                .anyMatch(other -> !other.equals(logs.getFirst()));
    }

    @Test
    void nextRoundRetriesAfterAnUnexpectedError() {
        node.before(
                DiskCall.SYNC_FILE_SYSTEM,
                A::equals,
                () -> {
                    throw new IllegalStateException("test");
                });
        writeBack().round();

        writeBack().round();

        assertFlushed();
    }

    @Test
    void recordsCountAsUnflushedUntilTheirRoundEnds() {
        node.tasks.runForMs(300);
        var agesMs = new ArrayList<>(List.of(writeBack().unflushedMs()));
        node.before(
                DiskCall.SYNC_FILE_SYSTEM, A::equals, () -> agesMs.add(writeBack().unflushedMs()));

        writeBack().round();
        node.tasks.runForMs(300);

        agesMs.add(writeBack().unflushedMs());
        assertThat(agesMs).containsExactly(300L, 300L, 0L);
    }
}
