package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.FileStamp;
import dev.odradek.log.KafkaLog;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.recover.LogManifest;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Losses that only the [SegmentInventory] reveals. The node has crashed before its first
/// checkpoint, and its log has the segments 0, 3, 6 and 9, each with three batches.
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class LostSegmentTest {
    @TempDir Path path;
    private TestNode node;
    private Path inventory;

    @BeforeEach
    void fill() {
        node = new TestNode(path);
        node.trustsPageCache = true;
        inventory = SegmentInventory.file(node.partitionPath());
        PartitionLog log = node.start();
        for (int offset = 0; offset < 12; offset++) {
            if (offset % 3 == 0) {
                log.roll();
            }
            log.appendAsLeader(batch().at(1).of("value"), 0, AppendOrigin.CLIENT);
        }
        killWhenListed(log);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void killWhenListed(PartitionLog log) {
        log.maintenance().flush();
        log.maintenance().applyRetention();
        node.kill();
    }

    private Path file(long baseOffset, Kind kind) {
        return SegmentFiles.path(node.partitionPath(), baseOffset, kind);
    }

    private void lose(long baseOffset) throws IOException {
        for (Kind kind : Kind.values()) {
            Files.deleteIfExists(file(baseOffset, kind));
        }
    }

    private static void assertReadsFail(PartitionLog log) {
        assertThat(log.logEndOffset()).isEqualTo(12);
        assertThatThrownBy(() -> TestNode.values(log))
                .hasCauseInstanceOf(DamagedSegmentException.class);
    }

    @ParameterizedTest
    @CsvSource({"0,true", "0,false", "3,true", "3,false", "6,true", "6,false"})
    void doesNotSkipALostSegment(long baseOffset, boolean hasPageCache) throws IOException {
        lose(baseOffset);
        node.trustsPageCache = hasPageCache;

        assertReadsFail(node.start());
        assertReadsFail(node.killAndRestart());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noticesACutAfterTheLastIndexEntry(boolean hasPageCache) throws IOException {
        byte[] content = Files.readAllBytes(file(3, Kind.LOG));
        Files.write(file(3, Kind.LOG), Arrays.copyOf(content, content.length / 3 * 2));
        node.trustsPageCache = hasPageCache;

        assertReadsFail(node.start());
    }

    @Test
    void replacedFilesDoNotExplainALostFirstSegment() throws IOException {
        Files.move(file(0, Kind.LOG), Path.of(file(0, Kind.LOG) + ".deleted"));

        assertReadsFail(node.start());
    }

    @Test
    void logWithoutItsLastSegmentsIsNoCompleteReplica() throws IOException {
        lose(6);
        lose(9);

        assertThat(TestNode.values(node.start())).hasSize(6);
        assertThat(node.directories.hasLostRecords(TestNode.ORDERS)).isTrue();
        assertThat(SegmentInventory.read(node.disk, node.partitionPath()).endOffset()).isEqualTo(3);
    }

    @Test
    void truncationIsNoLoss() {
        node.start().truncateTo(4);

        assertThat(node.killAndRestart().isDamaged()).isFalse();
        assertThat(node.directories.hasLostRecords(TestNode.ORDERS)).isFalse();
    }

    @Test
    void rebuildsALostTransactionIndex() throws IOException {
        PartitionLog log = node.start();
        log.appendAsLeader(
                batch().at(1).producer(1, 0, 0).transactional().of("aborted"),
                0,
                AppendOrigin.CLIENT);
        log.appendAsLeader(
                batch().at(1).producer(1, 0, -1).marker(false, 1), 0, AppendOrigin.COORDINATOR);
        log.roll();
        log.appendAsLeader(batch().at(1).of("value"), 0, AppendOrigin.CLIENT);
        killWhenListed(log);
        byte[] index = Files.readAllBytes(file(9, Kind.TRANSACTION_INDEX));
        Files.delete(file(9, Kind.TRANSACTION_INDEX));

        node.start();

        assertThat(file(9, Kind.TRANSACTION_INDEX)).hasBinaryContent(index);
    }

    @Test
    void servesAGapThatKafkaMayHaveLeftAndNoticesTheNextLoss() throws Exception {
        new KafkaLog(node.partitionPath(), node.config, false, 0, 0).close();
        lose(3);

        killWhenListed(node.start());
        assertThat(TestNode.values(node.start())).hasSize(9);
        node.kill();
        lose(6);

        assertReadsFail(node.start());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 21, 68})
    void ignoresATornInventory(int sizeBytes) throws IOException {
        Files.write(inventory, Arrays.copyOf(Files.readAllBytes(inventory), sizeBytes));
        lose(3);

        assertThat(TestNode.values(node.start())).hasSize(9);
    }

    /// Releases up to 1.1.0 would otherwise resume the log, and keep the inventory.
    @Test
    void manifestHidesTheStampOfTheDirectory() throws IOException {
        node.start();
        node.stop();

        FileStamp stamp = node.disk.stamp(node.partitionPath());
        assertThat(LogManifest.read(node.disk, path).values())
                .extracting(LogSummary::directory)
                .containsExactly(stamp);
        assertThat(HexFormat.of().formatHex(Files.readAllBytes(path.resolve(".odradek-manifest"))))
                .contains("%016x%016x".formatted(stamp.inode(), stamp.modifiedNs()))
                .doesNotContain(
                        "%016x%016x%016x"
                                .formatted(stamp.inode(), stamp.modifiedNs(), stamp.sizeBytes()));
    }

    @Test
    void ignoresTheInventoryOfOtherFiles() throws IOException {
        Files.move(file(6, Kind.LOG), file(5, Kind.LOG));
        lose(3);
        lose(6);

        assertThat(TestNode.values(node.start())).hasSize(9);
    }
}
