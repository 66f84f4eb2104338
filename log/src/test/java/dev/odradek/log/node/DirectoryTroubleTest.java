package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.C;
import static dev.odradek.log.node.MovingNode.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the node reports and handles stalled and full directories.
final class DirectoryTroubleTest {
    private final MachineNode node = new MachineNode();

    @BeforeEach
    void open() {
        node.open();
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void reportsAStallUntilItsDirectoryIsOffline() {
        node.stall(B);
        long stalledMs = node.directory(B).health().activity().stalledMs();
        assertThat(node.directories.stalledFor(stalledMs)).containsExactly(B);
        assertThat(node.directories.stalledFor(stalledMs + 1)).isEmpty();

        node.directories.failIfStalled(A);
        assertThat(node.directories.offlineCount()).isZero();

        node.directories.failIfStalled(B);
        node.tasks.runDue();
        assertThat(node.directories.directoryIds()).containsExactly(id(A), id(C));
        assertThat(node.directories.stalledFor(1)).isEmpty();
    }

    @Test
    void failsNoDirectoryIfAllAreStalled() {
        MachineNode.PATHS.forEach(node::stall);

        node.directories.failIfStalled(A);

        assertThat(node.directories.offlineCount()).isZero();
    }

    @Test
    void nextStartupDistrustsThePageCacheOfADirectoryThatFailedInAStall() {
        node.stall(A);
        node.directories.failIfStalled(A);
        node.resume(A);

        node.open();

        assertThat(node.directory(A).trust()).isEqualTo(Trust.FLUSHED);
        assertThat(node.directory(B).trust()).isEqualTo(Trust.PAGE_CACHE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a", "/b"})
    void rejectsAMoveFromOrToAStalledDirectory(Path stalled) {
        node.create(0, A, 1);
        node.stall(stalled);

        assertThat(node.move(0, B)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void reportsAFullDirectoryUntilItFails() {
        PartitionLog log = node.create(0, A, 0);
        node.disk.capacityBytes(node.disk.usedBytes());
        assertThatThrownBy(() -> MovingNode.append(log, 1, 0))
                .isInstanceOf(LogFailureException.class);

        assertThat(node.directories.lackingSpace()).containsExactly(A);

        node.directory(A).health().failed("test");
        assertThat(node.directories.lackingSpace()).isEmpty();
    }

    @Test
    void directoryFailsIfTheBrokerEpochCannotBeWritten() {
        node.disk.fail(DiskCall.WRITE, path -> path.startsWith(B), 1, DiskError.INPUT_OUTPUT);

        node.directories.recordBrokerEpoch(5);
        node.tasks.runDue();

        assertThat(node.directories.directoryIds()).containsExactly(id(A), id(C));
    }
}
