package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when a node may report its previous broker epoch, which keeps its replicas electable.
final class StartupLossesTest {
    private static final long EPOCH = 42;
    private static final Path PARTITION = MovingNode.A.resolve("orders-0");
    private static final Path SEGMENT = PARTITION.resolve("00000000000000000000.log");

    private final MovingNode node = new MovingNode(1);

    @BeforeEach
    void start() {
        node.start();
        node.directories.recordBrokerEpoch(EPOCH);
        node.tasks.runDue();
        node.append(4);
    }

    private long killAndOpen() {
        node.disk.kill();
        node.open();
        return node.directories.previousBrokerEpoch();
    }

    private void assertLossOutlastsRestarts() {
        assertThat(killAndOpen()).isEqualTo(-1);
        assertThat(node.directories.hasLostRecords(MovingNode.ORDERS)).isTrue();
        assertThat(killAndOpen()).isEqualTo(-1);
        node.directories.close(-1);
        assertThat(killAndOpen()).isEqualTo(-1);
    }

    @Test
    void crashesThatLoseNothingKeepTheEpoch() {
        assertThat(killAndOpen()).isEqualTo(EPOCH);
        assertThat(killAndOpen()).isEqualTo(EPOCH);
    }

    @Test
    void cleanShutdownReplacesTheEpochOfAnUnusedDirectoryEvenWithZero() {
        node.directories.close(EPOCH);
        LogDirectories unused =
                new LogStartup(
                                node.clock,
                                node.tasks,
                                new HandleCache(node.mount, 100),
                                new SplittableRandom(1),
                                LogDirectorySettings.defaults(
                                        List.of(MovingNode.A, MovingNode.B, MovingNode.C),
                                        "cluster",
                                        1),
                                _ -> node.config,
                                new Timer(node.clock))
                        .load(Map.of(), Set.of());

        unused.close(0);

        assertThat(killAndOpen()).isZero();
    }

    @Test
    void deletedPartitionIsNoLoss() {
        AllCheckpoints.of(node.directories).writeHighWatermarks();
        node.directories.delete(MovingNode.ORDERS);

        assertThat(killAndOpen()).isEqualTo(EPOCH);
    }

    @Test
    void partitionDeletedBeforeCleanShutdownIsNoLoss() {
        node.log().maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        AllCheckpoints.of(node.directories).writeHighWatermarks();
        node.directories.delete(MovingNode.ORDERS);
        node.directories.close(EPOCH);

        assertThat(killAndOpen()).isEqualTo(EPOCH);
    }

    @Test
    void flippedBitIsALoss() throws IOException {
        node.disk.flipBit(SEGMENT, node.mount.sizeBytes(SEGMENT) * 8 - 1);

        assertLossOutlastsRestarts();
    }

    @Test
    void segmentShortenedAfterCleanShutdownIsALoss() throws IOException {
        node.directories.close(EPOCH);
        try (var file = node.mount.open(SEGMENT, Disk.Access.UPDATE)) {
            file.truncate(file.sizeBytes() / 2);
        }

        assertLossOutlastsRestarts();
    }

    @Test
    void missingPartitionDirectoryIsALoss() throws IOException {
        node.directories.close(EPOCH);
        node.mount.deleteTree(PARTITION);

        assertLossOutlastsRestarts();
    }

    @ParameterizedTest
    @CsvSource({"delete, true", "stray, true", "stray, false"})
    void earlierReplicaDoesNotHideMissingDirectory(String suffix, boolean isClean)
            throws IOException {
        node.log().maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        if (isClean) {
            node.directories.close(EPOCH);
        }
        node.mount.createDirectories(
                MovingNode.A.resolve("orders-0." + "0".repeat(32) + "-" + suffix));
        node.mount.deleteTree(PARTITION);

        assertThat(killAndOpen()).isEqualTo(-1);
    }

    @Test
    void crashBeforeRegistrationDoesNotHidePowerLoss() {
        node.disk.syncFromOtherProcess();
        node.append(2);
        node.disk.cutPower();
        node.open();

        assertThat(killAndOpen()).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lossIsRememberedUntilTheReplicaIsInSync(boolean isDeleted) throws IOException {
        node.directories.close(EPOCH);
        if (isDeleted) {
            node.mount.deleteTree(PARTITION);
        } else {
            node.mount.delete(SEGMENT);
        }
        node.disk.kill();
        node.start();
        node.directories.close(EPOCH + 1);

        assertThat(killAndOpen()).isEqualTo(EPOCH + 1);
        assertThat(node.directories.hasLostRecords(MovingNode.ORDERS)).isTrue();

        node.directories.onInSync(MovingNode.ORDERS);
        node.tasks.runDue();
        node.disk.cutPower();
        node.open();

        assertThat(node.directories.hasLostRecords(MovingNode.ORDERS)).isFalse();
    }

    /// Creates a log with records, and returns its segment.
    private Path otherLog(String topic, int index) {
        var id = topic.equals("orders") ? MovingNode.TOPIC : new Uuid(8, 8);
        var log =
                node.directories.create(
                        new TopicPartition(topic, index),
                        id,
                        node.config,
                        MovingNode.id(MovingNode.B));
        MovingNode.append(log, 4, 0);
        return log.directory().resolve(SEGMENT.getFileName());
    }

    private void damage(Path segment) throws IOException {
        node.disk.flipBit(segment, node.mount.sizeBytes(segment) * 8 - 1);
    }

    @Test
    void lossInOneTopicIsConfinedForOneStartup() throws IOException {
        otherLog("payments", 0);
        otherLog("orders", 1);
        damage(otherLog("orders", 2));
        damage(SEGMENT);

        assertThat(killAndOpen()).isEqualTo(-1);
        assertThat(node.directories.confinedLoss())
                .isEqualTo(
                        new ConfinedLoss(
                                EPOCH,
                                List.of(MovingNode.ORDERS, new TopicPartition("orders", 2))));

        damage(MovingNode.B.resolve("payments-0").resolve(SEGMENT.getFileName()));
        assertThat(killAndOpen()).isEqualTo(-1);
        assertThat(node.directories.confinedLoss())
                .as("before the first loss was reported")
                .isNull();
    }

    @Test
    void missingDirectoryAfterCleanShutdownIsConfined() throws IOException {
        otherLog("payments", 0);
        node.directories.close(EPOCH);
        node.mount.deleteTree(PARTITION);

        assertThat(killAndOpen()).isEqualTo(-1);
        assertThat(node.directories.confinedLoss())
                .isEqualTo(new ConfinedLoss(EPOCH, List.of(MovingNode.ORDERS)));
    }

    @Test
    void lossesInSeveralTopicsAreNotConfined() throws IOException {
        damage(otherLog("payments", 0));
        damage(SEGMENT);

        assertThat(killAndOpen()).isEqualTo(-1);
        assertThat(node.directories.confinedLoss()).isNull();
    }

    @Test
    void lossAfterPowerLossIsNotConfined() throws IOException {
        node.log().maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        node.mount.deleteTree(PARTITION);
        node.disk.syncFromOtherProcess();
        node.disk.cutPower();
        node.open();

        assertThat(node.directories.hasLostRecords(MovingNode.ORDERS)).isTrue();
        assertThat(node.directories.confinedLoss()).isNull();
    }
}
