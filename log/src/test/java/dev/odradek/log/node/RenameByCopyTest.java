package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.HaltingDisk;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests directories that the file system cannot rename, such as those of a container image on
/// overlayfs.
@SuppressWarnings("NullAway.Init") // fill() sets them
class RenameByCopyTest {
    private static final String COPY = "orders-0.00000000000000000000000000000001-delete";

    @TempDir Path directory;
    private final HaltingDisk disk = new HaltingDisk();
    private Path from;
    private Path to;

    @BeforeEach
    void fill() throws IOException {
        from = directory.resolve("orders-0");
        to = directory.resolve("orders-0.00000000000000000000000000000002-stray");
        createPartition(from);
    }

    private static void createPartition(Path partition) throws IOException {
        Files.createDirectories(partition);
        Files.write(partition.resolve("0.log"), new byte[3 << 20]);
        Files.writeString(partition.resolve("0.index"), "index");
        Files.writeString(partition.resolve("partition.metadata"), "version: 0");
    }

    /// Returns the file sizes by file name.
    private static Map<String, Long> content(Path partition) throws IOException {
        var sizes = new TreeMap<String, Long>();
        try (var files = Files.newDirectoryStream(partition)) {
            for (Path file : files) {
                sizes.put(file.getFileName().toString(), Files.size(file));
            }
        }
        return sizes;
    }

    @Test
    void crashAtAnyPointLeavesExactlyOneCompleteDirectory() throws IOException {
        Map<String, Long> expected = content(from);
        int crashes = 0;
        boolean done = false;
        while (!done) {
            var crashing = new HaltingDisk();
            crashing.dieAfter(crashes);
            try {
                new RenameByCopy(crashing).rename(from, directory.resolve(COPY), to);
                done = true;
            } catch (IOException e) {
                assertThat(crashing.isDead()).as(e.toString()).isTrue();
                crashes++;
            }
            // Recover as the next startup does.
            if (Files.exists(directory.resolve(RenameByCopy.INTENT_FILE))) {
                new RenameByCopy(disk).finish(directory);
            }
            disk.deleteTree(directory.resolve(COPY));

            assertThat(Files.exists(from))
                    .as("after " + crashing.changes)
                    .isNotEqualTo(Files.exists(to));
            assertThat(content(Files.exists(from) ? from : to)).isEqualTo(expected);
            assertThat(disk.list(directory)).hasSize(1);
            if (!done && Files.exists(to)) {
                disk.rename(to, from);
            }
        }
        assertThat(crashes).isGreaterThan(10);
        assertThat(Files.exists(to)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", ".\n", "..\n", "../orders-0\n", "\0\0\0", "meta.properties"})
    void corruptIntentFileDeletesNothing(String intent) throws IOException {
        Files.writeString(directory.resolve(RenameByCopy.INTENT_FILE), intent);

        assertThatThrownBy(() -> new RenameByCopy(disk).finish(directory))
                .hasMessageContaining("is corrupt")
                .hasMessageContaining("delete the file");

        assertThat(content(from)).hasSize(3);
    }

    @Test
    void keepsTheOriginalIfItsCopyIsLost() throws IOException {
        Files.writeString(
                directory.resolve(RenameByCopy.INTENT_FILE),
                String.join("\n", "orders-0", COPY, String.valueOf(to.getFileName())));

        new RenameByCopy(disk).finish(directory);

        assertThat(disk.list(directory)).containsExactly("orders-0");
        assertThat(content(from)).hasSize(3);
    }

    @Test
    void reportsIncompleteRename() {
        // Everything up to the write of the intent file succeeds.
        var failing = new HaltingDisk();
        failing.failAfter(1);

        assertThatThrownBy(() -> new RenameByCopy(failing).remove(from))
                .isInstanceOf(RenameByCopy.UnfinishedException.class)
                .hasMessageContaining("orders-0")
                .hasMessageContaining("the next startup");
    }

    @Test
    void deletesAndRecreatesLogThatCannotBeRenamed() throws IOException {
        disk.deleteTree(from);
        try (var node = new TestNode(directory, disk)) {
            node.start().appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
            node.restart();
            disk.unmovable = node.partitionPath();

            assertThat(node.directories.delete(TestNode.ORDERS)).isTrue();

            assertThat(disk.exists(node.partitionPath())).isFalse();
            PartitionLog next =
                    node.directories.create(TestNode.ORDERS, new Uuid(9, 9), node.config);
            assertThat(next.logEndOffset()).isZero();
        }
    }

    @Test
    void strayLogThatCannotBeRenamedKeepsItsFiles() throws IOException {
        disk.deleteTree(from);
        try (var node = new TestNode(directory, disk)) {
            node.start().appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
            node.restart();
            disk.unmovable = node.partitionPath();
            Map<String, Long> expected = content(node.partitionPath());

            assertThat(node.directories.markStray(TestNode.ORDERS)).isTrue();

            assertThat(disk.exists(node.partitionPath())).isFalse();
            String stray =
                    disk.list(directory).stream()
                            .filter(name -> name.endsWith("-stray"))
                            .findFirst()
                            .orElseThrow();
            assertThat(content(directory.resolve(stray))).isEqualTo(expected);
        }
    }

    @Test
    void incompleteDeletionTakesTheDirectoryOffline() throws IOException {
        disk.deleteTree(from);
        try (var node = new TestNode(directory, disk)) {
            node.start();
            node.restart();
            disk.unmovable = node.partitionPath();
            disk.failAfter(1);

            assertThatThrownBy(() -> node.directories.delete(TestNode.ORDERS))
                    .hasCauseInstanceOf(RenameByCopy.UnfinishedException.class);

            assertThat(node.directories.isOffline(directory)).isTrue();
        }
    }
}
