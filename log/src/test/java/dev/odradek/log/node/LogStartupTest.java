package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.C;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static dev.odradek.log.node.MovingNode.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.checkpoint.CleanShutdownMarker;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.recover.LogManifest;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how a startup opens log directories, and what it does if one of them fails.
final class LogStartupTest {
    private final MachineNode node = new MachineNode();

    private void failIn(DiskCall call, Path path) {
        node.disk.fail(call, path::equals, 1, DiskError.INPUT_OUTPUT);
    }

    private void assertOnlyOffline(Path directory) {
        assertThat(MachineNode.PATHS)
                .filteredOn(node.directories::isOffline)
                .containsExactly(directory);
    }

    private boolean isLocked(Path directory) throws IOException {
        return node.mount().tryLock(directory.resolve(LockFile.NAME)) == null;
    }

    @Test
    void createsAMissingDirectoryAndItsParentsDurably() {
        Path nested = Path.of("/var/lib/data");
        node.settings = LogDirectorySettings.defaults(List.of(nested), null, -1);

        node.open();

        assertThat(node.disk.durable(nested.resolve(LockFile.NAME))).isNotNull();
    }

    @Test
    void nodeZeroRejectsTheDirectoryOfAnotherNode() {
        node.settings = LogDirectorySettings.defaults(List.of(A), "cluster", 0);

        assertThatThrownBy(node::open).hasMessageContaining("belongs to node 1");
    }

    @Test
    void failedStartupReleasesAllThreadsAndLocks() throws IOException {
        MetaProperties.of("other", 1, id(C)).write(node.mount(), C);

        assertThatThrownBy(node::open).isInstanceOf(LogDirectoryException.class);

        assertThat(node.openExecutors()).isEmpty();
        assertThat(isLocked(A)).isFalse();
        assertThat(isLocked(C)).isFalse();
    }

    @Test
    void unreadableDirectoryIsNotLeftLocked() throws IOException {
        failIn(DiskCall.LIST, B);

        node.open();

        assertOnlyOffline(B);
        assertThat(isLocked(A)).isTrue();
        assertThat(isLocked(B)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "READ, replication-offset-checkpoint, true",
        "DELETE, .kafka_cleanshutdown, true",
        "DELETE, .odradek-broker-epoch, false"
    })
    void diskFailureTakesOnlyItsDirectoryOffline(DiskCall call, String file, boolean wasClean) {
        node.open();
        if (wasClean) {
            node.stop();
        }
        node.machine.cutPower();
        failIn(call, B.resolve(file));

        node.open();

        assertOnlyOffline(B);
    }

    @Test
    void closesTheLogsOfADirectoryThatFailsToLoad() {
        node.open();
        node.create(0, A, 1);
        node.create(1, A, 1);
        node.machine.kill();
        failIn(DiskCall.LIST, A.resolve("orders-1"));

        node.open();

        assertOnlyOffline(A);
        assertThat(node.disk.openFiles()).isEmpty();
    }

    @Test
    void manifestStaysOnlyAsLongAsTheCleanShutdownMarker() throws IOException {
        node.open();
        node.create(0, A, 1);
        node.stop();
        node.load();
        assertThat(node.disk.peekNames(A)).contains(LogManifest.FILE_NAME);

        CleanShutdownMarker.delete(node.mount(), A);
        node.load();

        assertThat(node.disk.peekNames(A)).doesNotContain(LogManifest.FILE_NAME);
    }

    @Test
    void registrationPutsADirectoryInUse() {
        node.open();
        node.stop();
        node.machine.cutPower();
        node.load();

        node.directories.recordBrokerEpoch(5);
        node.tasks.runDue();

        node.load();
        assertThat(node.directory(A).trust()).isEqualTo(Trust.PAGE_CACHE);
        assertThat(node.directories.previousBrokerEpoch()).isEqualTo(5);
    }

    @Test
    void partitionOfACrashedProcessBecomesDurableEvenWithoutNewCheckpoints() throws IOException {
        node.open();
        Path partition = node.create(0, A, 0).directory();
        node.mount().syncDirectory(partition);
        node.machine.kill();
        node.disk.capacityBytes(node.disk.usedBytes());

        node.open();

        assertThat(node.disk.durable(partition.resolve(PartitionMetadata.FILE_NAME))).isNotNull();
    }

    @Test
    void ignoresAFileThatIsNamedLikeAPartition() throws IOException {
        node.mount().writeAtomically(A.resolve("orders-0"), new byte[1]);

        node.open();

        assertThat(node.directories.offlineCount()).isZero();
        assertThat(node.directories.all()).isEmpty();
    }

    @Test
    void finishesAnInterruptedDeletion() throws IOException {
        node.open();
        node.create(0, A, 1);
        node.mount()
                .writeAtomically(
                        A.resolve(RenameByCopy.INTENT_FILE),
                        "orders-0".getBytes(StandardCharsets.UTF_8));

        node.open();

        assertThat(node.directories.all()).isEmpty();
        assertThat(node.names(A)).isEmpty();
    }

    @Test
    void emptyLogThatIsMissingIsNoLoss() throws IOException {
        assertThat(isLossOfMissingDirectory(0)).isFalse();
    }

    @Test
    void missingLogIsALossEvenIfNothingWasFlushed() throws IOException {
        assertThat(isLossOfMissingDirectory(1)).isTrue();
        assertThat(node.directories.confinedLoss()).isEqualTo(new ConfinedLoss(0, List.of(ORDERS)));
    }

    @Test
    void lossThatIsResolvedDoesNotReturnWithAMove() throws IOException {
        assertThat(isLossOfMissingDirectory(1)).isTrue();
        node.create(0, A, 1);
        node.directories.onInSync(ORDERS);

        node.move(0, B);
        node.awaitMoves();

        assertThat(node.directories.hasLostRecords(ORDERS)).isFalse();
    }

    private boolean isLossOfMissingDirectory(int records) throws IOException {
        node.open();
        node.directories.recordBrokerEpoch(0);
        node.tasks.runDue();
        node.create(0, A, records);
        AllCheckpoints.of(node.directories).writeHighWatermarks();
        node.mount().deleteTree(A.resolve("orders-0"));
        node.open();
        return node.directories.hasLostRecords(ORDERS);
    }
}
