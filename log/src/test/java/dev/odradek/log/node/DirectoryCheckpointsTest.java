package dev.odradek.log.node;

import static dev.odradek.log.checkpoint.OffsetCheckpoint.CLEANER;
import static dev.odradek.log.checkpoint.OffsetCheckpoint.HIGH_WATERMARK;
import static dev.odradek.log.checkpoint.OffsetCheckpoint.LOG_START;
import static dev.odradek.log.checkpoint.OffsetCheckpoint.RECOVERY_POINT;
import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.LogFailureException;
import dev.odradek.log.checkpoint.LogStartCopy;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the checkpoints of a directory follow its logs, and are repaired.
final class DirectoryCheckpointsTest {
    private static final Path STARTS = A.resolve(LOG_START.fileName());

    private final MachineNode node = new MachineNode();

    @BeforeEach
    void open() {
        node.open();
        node.create(0, A, 10).deleteRecordsBefore(2);
        node.log(0).maintenance().flush();
    }

    private Map<TopicPartition, Long> read(OffsetCheckpoint kind) throws IOException {
        return kind.read(node.mount(), A);
    }

    private void writeLogStarts() {
        AllCheckpoints.of(node.directories).writeLogStarts();
    }

    /// Turns the log start offset 2 into 3.
    private void flipDigit() throws IOException {
        node.disk.flipBit(STARTS, (node.mount().sizeBytes(STARTS) - 2) * 8);
        assertThat(read(LOG_START)).containsEntry(ORDERS, 3L);
    }

    private void restartCleanedUpTo(Map<TopicPartition, Long> offsets) throws IOException {
        CLEANER.write(node.mount(), A, offsets);
        node.open();
    }

    @Test
    void startupCorrectsAWrongDigitInTheLogStartOffset() throws IOException {
        writeLogStarts();
        flipDigit();

        node.open();

        assertThat(node.log(0).logStartOffset()).isEqualTo(2);
        assertThat(read(LOG_START)).containsEntry(ORDERS, 2L);
    }

    @Test
    void scrubCorrectsAWrongDigit() throws IOException {
        writeLogStarts();
        flipDigit();

        assertThat(node.directories.scrubCheckpoints(A)).isOne();

        assertThat(read(LOG_START)).containsEntry(ORDERS, 2L);
    }

    @Test
    void scrubWritesTheCopyThatAFullDiskHasPrevented() throws IOException {
        failCopy(DiskError.NO_SPACE);
        writeLogStarts();
        assertThat(LogStartCopy.read(node.mount(), A)).isNull();

        assertThat(node.directories.scrubCheckpoints(A)).isZero();

        assertThat(LogStartCopy.read(node.mount(), A)).isEqualTo(Map.of(ORDERS, 2L));
    }

    @Test
    void brokenDiskFailsTheWriteOfTheCopy() {
        failCopy(DiskError.INPUT_OUTPUT);

        assertThatThrownBy(this::writeLogStarts).isInstanceOf(LogFailureException.class);
        assertThat(node.directories.isOffline(A)).isTrue();
    }

    private void failCopy(DiskError error) {
        node.disk.fail(DiskCall.OPEN, path -> path.endsWith(".odradek-log-starts"), 1, error);
    }

    @ParameterizedTest
    @CsvSource({"5, 4, 2", "1, 0, 1", "0, 0, 0"})
    void truncationLowersTheCheckpoints(long offset, long recoveryPoint, long start)
            throws IOException {
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        AllCheckpoints.of(node.directories).writeHighWatermarks();

        node.directory(A).truncated(ORDERS, offset);

        assertThat(read(HIGH_WATERMARK)).containsEntry(ORDERS, offset);
        assertThat(read(RECOVERY_POINT)).containsEntry(ORDERS, recoveryPoint);
        assertThat(read(LOG_START)).containsEntry(ORDERS, start);
    }

    @Test
    void truncationRemovesAFailedAppendFromTheJournal() throws IOException {
        writeLogStarts();
        LogDirectory directory = node.directory(A);
        node.disk.fail(DiskCall.FORCE, _ -> true, 1, DiskError.NO_SPACE);
        assertThatThrownBy(() -> directory.append(LOG_START, Map.of(ORDERS, 8L)))
                .isInstanceOf(IOException.class);

        directory.truncated(ORDERS, 5);

        assertThat(LOG_START.readWithJournal(node.mount(), A)).containsEntry(ORDERS, 2L);
    }

    @Test
    void startupResetsCleanerOffsetsThatMatchNoRecords() throws IOException {
        restartCleanedUpTo(Map.of(ORDERS, 11L, MachineNode.orders(1), 5L));

        assertThat(read(CLEANER)).isEqualTo(Map.of(ORDERS, node.log(0).logStartOffset()));
    }

    @Test
    void uncompactedLogIsCleanedFromTheStart() throws IOException {
        restartCleanedUpTo(Map.of(ORDERS, 5L));

        node.directory(A).uncompacted(ORDERS);

        assertThat(read(CLEANER)).containsEntry(ORDERS, 0L);
    }

    @Test
    void strayLogLeavesNoCleanerOffset() throws IOException {
        restartCleanedUpTo(Map.of(ORDERS, 5L));

        node.directories.markStray(ORDERS);

        assertThat(read(CLEANER)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"LOG_START, false", "CLEANER, false", "CLEANER, true"})
    void journalIsMergedPeriodicallyAndAtShutdown(OffsetCheckpoint kind, boolean shutsDown)
            throws IOException {
        LogDirectory directory = node.directory(A);
        directory.write(kind, Map.of(ORDERS, 1L));
        assertThat(directory.append(kind, Map.of(ORDERS, 2L))).isTrue();

        if (shutsDown) {
            node.stop();
        } else {
            node.directories.startMaintenance();
            node.tasks.runForMs(node.settings.highWatermarkCheckpointMs());
        }

        assertThat(node.disk.peekNames(A)).noneMatch(name -> name.endsWith("-journal"));
    }
}
