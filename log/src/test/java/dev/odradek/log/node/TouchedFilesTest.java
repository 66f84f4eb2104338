package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Opens logs whose files an operator has copied, deleted or restored.
@SuppressWarnings("NullAway.Init") // JUnit sets the field
final class TouchedFilesTest {
    private static final List<String> VALUES =
            IntStream.range(0, 12).mapToObj(Integer::toString).toList();

    @TempDir Path root;

    /// Returns a stopped node whose log has the [#VALUES].
    private TestNode written(String name, boolean isClean, List<Integer> rolls) {
        var node = new TestNode(root.resolve(name));
        PartitionLog log = node.start();
        for (int i = 0; i < VALUES.size(); i++) {
            if (rolls.contains(i)) {
                log.roll();
            }
            log.appendAsLeader(batch().at(1 + i).of(VALUES.get(i)), 0, AppendOrigin.CLIENT);
        }
        if (isClean) {
            node.stop();
        } else {
            node.kill();
        }
        return node;
    }

    private static Path first(TestNode node, Kind kind) {
        return SegmentFiles.path(node.partitionPath(), 0, kind);
    }

    private static void copyFirstSegment(TestNode from, TestNode to) throws IOException {
        for (Kind kind : List.of(Kind.LOG, Kind.OFFSET_INDEX, Kind.TIME_INDEX)) {
            Files.copy(first(from, kind), first(to, kind), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "4,true,true",
        "9,true,true",
        "9,false,true",
        "7,true,false",
        "7,false,false",
        "11,true,true",
        "11,false,true"
    })
    void servesEachRecordOnceIfSegmentsOverlap(int mergedUntil, boolean isClean, boolean hasIndex)
            throws IOException {
        try (TestNode node = written("copy", isClean, List.of(3, 6, 9))) {
            copyFirstSegment(written("merged", true, List.of(mergedUntil)), node);
            if (!hasIndex) {
                Files.delete(first(node, Kind.TIME_INDEX));
            }

            assertThat(TestNode.values(node.start())).isEqualTo(VALUES);
            assertThat(TestNode.values(node.killAndRestart())).isEqualTo(VALUES);
            assertThat(node.partitionPath()).isDirectoryContaining("glob:**03.log.*.damaged");
        }
    }

    @Test
    void restoresTheTopicIdFromTheManifest() throws IOException {
        try (TestNode node = written("data", true, List.of())) {
            Files.delete(node.partitionPath().resolve("partition.metadata"));

            node.open();

            assertThat(node.directories.all())
                    .extracting(PartitionLog::topicId)
                    .containsExactly(TestNode.ORDERS_ID);
            assertThat(node.directories.hasLostRecords(TestNode.ORDERS)).isFalse();
        }
    }

    @Test
    void logWithoutATopicIdIsNoCompleteReplica() throws IOException {
        try (TestNode node = written("data", true, List.of())) {
            Files.delete(node.partitionPath().resolve("partition.metadata"));
            Files.delete(node.path.resolve(".odradek-manifest"));

            node.open();

            assertThat(node.directories.hasLostRecords(TestNode.ORDERS)).isTrue();
        }
    }

    @Test
    void servesAnOldestSegmentThatIsPutBack() throws IOException {
        try (TestNode node = written("data", true, List.of(3))) {
            node.deleteInventory();
            for (Kind kind : Kind.values()) {
                Files.deleteIfExists(first(node, kind));
            }
            assertThat(node.start().logStartOffset()).isEqualTo(3);
            node.stop();

            copyFirstSegment(written("backup", true, List.of(3)), node);

            assertThat(TestNode.values(node.start())).isEqualTo(VALUES);
        }
    }

    @ParameterizedTest
    @CsvSource({"0,false", "0,true", "6,true"})
    void wrongOffsetOfTheLastBatchDoesNotBecomeTheLogEnd(int position, boolean hasManifest)
            throws IOException {
        try (TestNode node = written("data", true, List.of(11))) {
            Path last = SegmentFiles.path(node.partitionPath(), 11, Kind.LOG);
            byte[] content = Files.readAllBytes(last);
            content[position] ^= 1;
            Files.setLastModifiedTime(Files.write(last, content), FileTime.fromMillis(1));
            if (!hasManifest) {
                Files.delete(node.path.resolve(".odradek-manifest"));
            }

            assertThat(node.start().logEndOffset()).isEqualTo(11);
            assertThat(node.directories.hasLostRecords(TestNode.ORDERS)).isTrue();
            assertThat(node.partitionPath()).isDirectoryContaining("glob:**11.log.*.damaged");
        }
    }

    @Test
    void filesThatTheCleanerHasReplacedDoNotExplainALostFirstSegment() throws IOException {
        try (TestNode node = written("data", true, List.of(6))) {
            for (Kind kind : List.of(Kind.LOG, Kind.OFFSET_INDEX, Kind.TIME_INDEX)) {
                Files.createFile(Path.of(first(node, kind) + ".deleted"));
            }
            Files.delete(first(node, Kind.LOG));

            PartitionLog log = node.start();

            assertThat(log.logStartOffset()).isZero();
            assertThat(log.isDamaged()).isTrue();
        }
    }
}
