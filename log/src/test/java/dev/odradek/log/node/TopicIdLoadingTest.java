package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static dev.odradek.log.node.MovingNode.TOPIC;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests logs whose `partition.metadata` is missing or corrupt.
final class TopicIdLoadingTest {
    private static final Path PARTITION = A.resolve("orders-0");
    private static final Path FILE = PARTITION.resolve(PartitionMetadata.FILE_NAME);

    private final MachineNode node = new MachineNode();

    @BeforeEach
    void open() {
        node.open();
    }

    private void createFlushed(int records, boolean isCheckpointed) {
        node.create(0, A, records).maintenance().flush();
        if (isCheckpointed) {
            AllCheckpoints.of(node.directories).writeRecoveryPoints();
        }
    }

    private void corrupt() throws IOException {
        node.mount().writeAtomically(FILE, new byte[5]);
    }

    @ParameterizedTest
    @CsvSource({
        "2, false, false, true",
        "2, true, true, true",
        "2, true, false, false",
        "0, false, false, false"
    })
    void missingIdIsALossUnlessAPowerCutExplainsItOrTheLogIsEmpty(
            int records, boolean cutsPower, boolean isCheckpointed, boolean isLoss)
            throws IOException {
        createFlushed(records, isCheckpointed);
        PartitionMetadata.delete(node.mount(), PARTITION);
        if (cutsPower) {
            node.machine.cutPower();
        }

        node.open();

        assertThat(node.log(0).maintenance().wasTopicIdDeleted()).isEqualTo(isLoss);
        assertThat(node.directories.hasLostRecords(ORDERS)).isEqualTo(isLoss);
    }

    @Test
    void corruptIdOfAnUnflushedLogIsDeleted() throws IOException {
        createFlushed(2, false);
        corrupt();

        node.open();

        assertThat(node.log(0).topicId()).isEqualTo(Uuid.ZERO);
        assertThat(node.disk.peek(FILE)).isNull();
    }

    @Test
    void corruptIdOfAFlushedLogTakesItsDirectoryOffline() throws IOException {
        createFlushed(2, true);
        corrupt();

        node.open();

        assertThat(node.directories.isOffline(A)).isTrue();
    }

    @Test
    void corruptIdIsRestoredAfterACleanShutdown() throws IOException {
        createFlushed(2, true);
        node.stop();
        corrupt();

        node.open();

        assertThat(node.log(0).topicId()).isEqualTo(TOPIC);
        assertThat(PartitionMetadata.read(node.mount(), PARTITION)).isEqualTo(TOPIC);
    }

    @Test
    void creationOfALogSyncsNothing() {
        List<Path> forced = node.record(DiskCall.FORCE);

        node.create(0, A, 0);

        assertThat(forced).isEmpty();
    }

    @Test
    void creationCompletesAnInterruptedOne() throws IOException {
        node.mount().createDirectories(PARTITION);
        corrupt();

        createFlushed(1, false);

        assertThat(node.log(0).topicId()).isEqualTo(TOPIC);
        assertThat(PartitionMetadata.parse(FILE, requireNonNull(node.disk.durable(FILE))))
                .isEqualTo(TOPIC);
    }
}
