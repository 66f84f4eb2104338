package dev.odradek.log;

import static dev.odradek.log.SimulatedLog.BATCH_BYTES;
import static dev.odradek.log.SimulatedLog.batches;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Fills the disk during an append, so that a chosen part of it reaches the file.
final class TornTailTest {
    private static final String MARK = Mark.TRUNCATING.fileName();

    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final PartitionLog log = orders.log;

    /// Leaves one batch in the log, and the written bytes of the failed append on the device.
    private void failAppendAfter(int writtenBytes) {
        orders.append(1);
        log.maintenance().flush();
        orders.disk.capacityBytes(orders.disk.usedBytes() + writtenBytes);
        files.before(DiskCall.TRUNCATE, "0.log", orders.disk::syncFromOtherProcess);
        assertThatThrownBy(() -> orders.append(batches(1, 2)))
                .isInstanceOf(LogFailureException.class);
        orders.disk.capacityBytes(Long.MAX_VALUE);
        orders.advanceMs(100);
    }

    @Test
    void writeWithoutAnyByteLeavesNothingToUndo() {
        failAppendAfter(0);

        assertThat(orders.workers.isIdle()).isTrue();
    }

    @Test
    void partOfABatchDelaysNoAppend() throws IOException {
        failAppendAfter(BATCH_BYTES - 1);

        orders.append(1);

        assertThat(files.names()).doesNotContain(MARK);
        assertThat(orders.offsets()).containsExactly(0L, 1L);
    }

    @Test
    void wholeBatchDelaysAppendsUntilItsRemovalIsDurable() {
        failAppendAfter(BATCH_BYTES);
        assertThat(files.names()).contains(MARK);
        assertThatThrownBy(() -> orders.append(1))
                .hasMessageContaining("until a failed write is undone");

        orders.runTasks();

        assertThat(files.unsynced()).isEmpty();
        assertThat(files.names()).doesNotContain(MARK);
        orders.advanceMs(100);
        orders.append(1);
    }

    @Test
    void syncIsRetriedWhileDescriptorsAreMissing() {
        failAppendAfter(BATCH_BYTES);
        orders.handles.close();
        files.fail(DiskCall.OPEN, "0.log", DiskError.NO_DESCRIPTORS);
        files.fail(DiskCall.OPEN, "0.log", DiskError.NO_DESCRIPTORS);
        orders.runTasks();
        assertThat(files.unsynced()).containsExactly("0.log");

        orders.advanceMs(100);
        orders.runTasks();

        assertThat(files.unsynced()).isEmpty();
    }

    @Test
    void failedSyncLeavesTheMarkToTheNextProcess() {
        failAppendAfter(BATCH_BYTES);
        files.fail(DiskCall.FORCE, "0.log", DiskError.INPUT_OUTPUT);

        orders.runTasks();

        assertThat(log.failure()).isNotNull();
        assertThat(files.names()).contains(MARK);
        assertThat(orders.workers.isIdle()).isTrue();
    }

    @Test
    void missingFileFailsTheDirectory() throws IOException {
        failAppendAfter(BATCH_BYTES);
        orders.handles.close();
        files.delete("0.log");

        orders.runTasks();

        assertThat(log.failure()).isNotNull();
    }

    @Test
    void closeCompletesTheRemoval() {
        files.fail(DiskCall.TRUNCATE, "0.log", DiskError.NO_SPACE);
        failAppendAfter(BATCH_BYTES);

        log.maintenance().close();

        assertThat(files.content("0.log")).hasSize(BATCH_BYTES);
        assertThat(files.unsynced()).doesNotContain("0.log");
        assertThat(files.names()).doesNotContain(MARK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedRemovalIsRepeatedBeforeTheSegmentIsClosed(boolean rolls) {
        files.fail(DiskCall.TRUNCATE, "0.log", DiskError.NO_SPACE);
        failAppendAfter(BATCH_BYTES);
        assertThat(files.content("0.log")).hasSize(2 * BATCH_BYTES);

        if (rolls) {
            log.roll();
        } else {
            log.maintenance().writeForClose();
        }

        assertThat(files.content("0.log")).hasSize(BATCH_BYTES);
    }
}
