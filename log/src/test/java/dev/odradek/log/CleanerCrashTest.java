package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.CleanedLog.COMPACT;
import static dev.odradek.log.CleanedLog.append;
import static dev.odradek.log.CleanedLog.clean;
import static dev.odradek.log.CleanedLog.files;
import static dev.odradek.log.CleanedLog.pairs;
import static dev.odradek.log.CleanedLog.table;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.node.LogDirectoryException;
import dev.odradek.log.node.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Crashes the process, or fails the disk, at each file system change of a cleaning.
@SuppressWarnings({"NullAway.Init", "NullAway"}) // JUnit sets the fields; a null log fails the test
final class CleanerCrashTest {
    /// Yields two segment groups. The segments of the first group are merged into one.
    private static final LogConfig CONFIG = COMPACT.with(COMPACT.segments().withSegmentBytes(600));

    /// The distance between tested changes. `-Dthorough=true` tests every change.
    private static final int STRIDE = Boolean.getBoolean("thorough") ? 1 : 5;

    @TempDir Path path;

    private Map<String, String> expectedTable;
    private List<String> expectedPairs;
    private long expectedEnd;
    private int cleanedBytesMax = Integer.MAX_VALUE;

    private TestNode nodeAt(Path directory, HaltingDisk disk) {
        var node = new TestNode(directory, disk);
        node.config = CONFIG;
        node.wallMs.set(50_000);
        node.cleanedBytesMax = cleanedBytesMax;
        return node;
    }

    /// Creates a partly cleaned log with tombstones, aborted records and an active producer.
    private void fill(Path directory) throws IOException {
        var node = nodeAt(directory, new HaltingDisk());
        PartitionLog log = node.start();
        for (int round = 0; round < 3; round++) {
            append(
                    log,
                    batch().at(40_000).pairs("a=" + round, "b=" + round, "c" + round + "=x"),
                    batch().at(40_000).producer(7, 0, 2 * round).pairs("a=p" + round, "d"));
            log.roll();
            append(
                    log,
                    batch().producer(8, 0, round).transactional().pairs("e=" + round),
                    batch().producer(8, 0, -1).marker(round == 1, 1),
                    batch().at(40_000).pairs("b=" + "y".repeat(200), "c" + round));
            log.roll();
            if (round == 0) {
                clean(node);
            }
        }
        append(log, batch().at(40_000).pairs("z=active"));
        expectedTable = committed(log);
        expectedEnd = log.logEndOffset();
        node.stop();
        Path reference = path.resolve("reference");
        copy(directory, reference);
        var cleaned = nodeAt(reference, new HaltingDisk());
        PartitionLog it = cleaned.start();
        it.highWatermark(it.logEndOffset());
        assertThat(clean(cleaned)).isEqualTo(1);
        assertThat(it.segmentCount()).isGreaterThan(2);
        expectedPairs = pairs(it);
        assertThat(committed(it)).isEqualTo(expectedTable);
        cleaned.stop();
    }

    /// The small limit splits the output of a group.
    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE, 200})
    void crashAtAnyPointLosesNoData(int bytesMax) throws IOException {
        cleanedBytesMax = bytesMax;
        Path origin = path.resolve("origin");
        fill(origin);
        int changes = 0;
        while (true) {
            Path directory = path.resolve("run" + changes);
            copy(origin, directory);
            var disk = new HaltingDisk();
            TestNode node = nodeAt(directory, disk);
            PartitionLog log = node.start();
            log.highWatermark(log.logEndOffset());
            disk.changes.clear();
            disk.dieAfter(changes);
            clean(node);
            node.kill();
            if (!disk.isDead()) {
                break;
            }
            assertNothingIsLost(directory, "crashed after " + disk.changes);
            changes += STRIDE;
        }
        assertThat(changes).isGreaterThan(30);
    }

    /// Crashes a second time during the recovery from the first crash.
    @Test
    void secondCrashDuringRecoveryLosesNoData() throws IOException {
        Path origin = path.resolve("origin");
        fill(origin);
        int first = 0;
        boolean more = true;
        while (more) {
            for (int second = 0; ; second += 2) {
                Path directory = path.resolve("run" + first + "-" + second);
                copy(origin, directory);
                var disk = new HaltingDisk();
                TestNode node = nodeAt(directory, disk);
                PartitionLog log = node.start();
                log.highWatermark(log.logEndOffset());
                disk.changes.clear();
                disk.dieAfter(first);
                clean(node);
                node.kill();
                more = disk.isDead();
                if (!more) {
                    break;
                }
                var again = new HaltingDisk();
                TestNode recovering = nodeAt(directory, again);
                again.dieAfter(second);
                try {
                    recovering.open();
                    recovering.kill();
                } catch (LogDirectoryException | LogFailureException e) {
                    assertThat(again.isDead()).isTrue();
                }
                if (!again.isDead()) {
                    break;
                }
                assertRecovers(
                        directory, "crashed after " + disk.changes + " and after " + again.changes);
            }
            first += 4 * STRIDE;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE, 200})
    void diskFailureAtAnyPointLosesNoData(int bytesMax) throws IOException {
        cleanedBytesMax = bytesMax;
        Path origin = path.resolve("origin");
        fill(origin);
        for (int changes = 0; ; changes += STRIDE) {
            Path directory = path.resolve("run" + changes);
            copy(origin, directory);
            var disk = new HaltingDisk();
            TestNode node = nodeAt(directory, disk);
            PartitionLog log = node.start();
            log.highWatermark(log.logEndOffset());
            disk.changes.clear();
            disk.failAfter(changes);
            clean(node);
            if (!disk.hasFailed()) {
                node.kill();
                break;
            }
            String scenario = "failed after " + disk.changes;
            if (log.failure() == null) {
                assertThat(node.directories.cleaner().status().uncleanable())
                        .as(scenario)
                        .hasSize(1);
                // The log stays online, and a later cleaning succeeds.
                assertThat(committed(log)).as(scenario).isEqualTo(expectedTable);
                append(log, batch().pairs("more=1"));
                log.truncateTo(expectedEnd);
            }
            node.kill();
            assertNothingIsLost(directory, scenario);
        }
    }

    private void assertNothingIsLost(Path directory, String scenario) throws IOException {
        Path forKafka = path.resolve("kafka");
        copy(directory, forKafka);
        try (var kafka = new KafkaLog(forKafka.resolve("orders-0"), CONFIG, false, 0, 0)) {
            assertThat(kafka.log.logEndOffset()).as(scenario).isEqualTo(expectedEnd);
        }
        delete(forKafka);
        assertRecovers(directory, scenario);
    }

    private void assertRecovers(Path directory, String scenario) throws IOException {
        TestNode node = nodeAt(directory, new HaltingDisk());
        PartitionLog log = node.start();
        log.highWatermark(log.logEndOffset());
        assertThat(log.logEndOffset()).as(scenario).isEqualTo(expectedEnd);
        assertThat(committed(log)).as(scenario).isEqualTo(expectedTable);
        assertThat(files(node.partitionPath(), ".cleaned")).as(scenario).isEmpty();
        assertThat(files(node.partitionPath(), ".swap")).as(scenario).isEmpty();
        List<String> once = CleanedLog.dump(node.partitionPath());
        node.kill();
        log = node.start();
        log.highWatermark(log.logEndOffset());
        assertThat(CleanedLog.dump(node.partitionPath())).as(scenario).isEqualTo(once);

        clean(node);

        assertThat(pairs(log)).as(scenario).isEqualTo(expectedPairs);
        node.stop();
        delete(directory);
    }

    /// Returns the latest values as a `read_committed` consumer sees them, without key `e`, which
    /// has aborted records.
    private static Map<String, String> committed(PartitionLog log) throws IOException {
        Map<String, String> table = table(log);
        table.remove("e");
        return table;
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (var files = Files.list(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(file.getFileName().toString());
                if (Files.isDirectory(file)) {
                    copy(file, target);
                } else {
                    Files.copy(file, target, java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        new dev.odradek.base.disk.RealDisk().deleteTree(directory);
    }
}
