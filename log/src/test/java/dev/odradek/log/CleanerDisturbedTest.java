package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.CleanedLog.COMPACT;
import static dev.odradek.log.CleanedLog.append;
import static dev.odradek.log.CleanedLog.clean;
import static dev.odradek.log.CleanedLog.cleanedUpTo;
import static dev.odradek.log.CleanedLog.files;
import static dev.odradek.log.CleanedLog.pairs;
import static dev.odradek.log.node.TestNode.ORDERS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.log.compact.UncleanableLog;
import dev.odradek.log.node.TestNode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests operations on a log while it is being cleaned, and uncleanable logs.
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class CleanerDisturbedTest {
    private static final TopicPartition OTHER = new TopicPartition("other", 0);

    @TempDir Path path;
    private final HaltingDisk disk = new HaltingDisk();
    private TestNode node;
    private PartitionLog log;

    @BeforeEach
    void start() {
        node = new TestNode(path, disk);
        node.config = COMPACT;
        log = node.start();
        append(log, batch().pairs("a=1", "b=1"), batch().pairs("a=2"));
        log.roll();
        append(log, batch().pairs("a=3"), batch().pairs("c=3"));
        log.roll();
        append(log, batch().pairs("d=4"));
    }

    @AfterEach
    void stop() {
        disk.listener = null;
        node.close();
    }

    /// Runs `disturbance` once, at the first file system change whose description ends with
    /// `change`.
    private void onChange(String change, Runnable disturbance) {
        var done = new AtomicBoolean();
        disk.listener =
                what -> {
                    if (what.endsWith(change) && done.compareAndSet(false, true)) {
                        disturbance.run();
                    }
                };
    }

    private void assertNoLeftovers() throws IOException {
        assertThat(files(node.partitionPath(), ".cleaned")).isEmpty();
        assertThat(files(node.partitionPath(), ".swap")).isEmpty();
        assertThat(node.directories.cleaner().status().uncleanable()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "write 00000000000000000000.log.cleaned",
                "force 00000000000000000000.log.cleaned"
            })
    void truncationAbortsCleaning(String when) throws IOException {
        onChange(when, () -> log.truncateTo(4));

        clean(node);

        // The cleaning restarted after the aborted attempt, and covered only the range that is
        // cleanable now.
        assertThat(pairs(log)).containsExactly("b=1", "a=2", "a=3");
        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(3);
        assertNoLeftovers();
        append(log, batch().pairs("a=5"));
        log.roll();
        clean(node);
        assertThat(pairs(node.killAndRestart())).containsExactly("b=1", "a=5");
    }

    /// A cleaned segment joins the log before its files get their final names.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void scrubFindsNoDamageDuringASwap(boolean endsAfterTheSwap) throws IOException {
        var checks = new ArrayList<SegmentCheck>();
        disk.listener =
                what -> {
                    if (what.equals("sync " + node.partitionPath().getFileName())) {
                        checks.add(startScrub(!endsAfterTheSwap));
                    }
                };

        clean(node);
        disk.listener = null;

        assertThat(checks).hasSizeGreaterThan(2);
        if (endsAfterTheSwap) {
            checks.forEach(CleanerDisturbedTest::finish);
        }
        assertThat(log.isDamaged()).isFalse();
        assertThat(pairs(log)).containsExactly("b=1", "a=3", "c=3", "d=4");
    }

    private SegmentCheck startScrub(boolean finishes) {
        try {
            SegmentCheck check = requireNonNull(log.repair().scrub(0));
            if (finishes) {
                finish(check);
            } else {
                boolean _ = check.advance(1);
            }
            return check;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void finish(SegmentCheck check) {
        try {
            for (int steps = 0; check.step(Integer.MAX_VALUE); steps++) {
                assertThat(steps).isLessThan(10);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void skipsDeletedTopicAndCleansRecreatedOne() throws IOException {
        onChange(
                "write 00000000000000000000.log.cleaned",
                () -> {
                    node.directories.delete(ORDERS);
                    log = node.directories.create(ORDERS, new Uuid(5, 5), COMPACT);
                    append(log, batch().pairs("n=1"), batch().pairs("n=2"));
                    log.roll();
                });

        clean(node);

        assertThat(pairs(log)).containsExactly("n=2");
        assertNoLeftovers();
    }

    @Test
    void retentionCanDeleteSegmentsBeingCleaned() throws IOException {
        onChange(
                "write 00000000000000000000.log.cleaned",
                () -> {
                    log.deleteRecordsBefore(3);
                    assertThat(log.maintenance().applyRetention()).isEqualTo(1);
                });

        clean(node);

        assertThat(log.logStartOffset()).isEqualTo(3);
        assertThat(pairs(log)).containsExactly("a=3", "c=3", "d=4");
        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(5);
        assertNoLeftovers();
    }

    @Test
    void errorInASegmentThatRetentionHasDeletedLeavesTheLogCleanable() throws IOException {
        onChange(
                "write 00000000000000000000.log.cleaned",
                () -> {
                    log.deleteRecordsBefore(3);
                    assertThat(log.maintenance().applyRetention()).isEqualTo(1);
                    disk.failAfter(0);
                });

        clean(node);

        assertThat(disk.hasFailed()).isTrue();
        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(5);
        assertNoLeftovers();
    }

    @Test
    void appendsAndReadsContinueDuringCleaning() throws IOException {
        onChange("write 00000000000000000000.log.cleaned", () -> append(log, batch().pairs("e=5")));

        clean(node);

        assertThat(pairs(log)).containsExactly("b=1", "a=3", "c=3", "d=4", "e=5");
        assertNoLeftovers();
    }

    @Test
    void shutdownDoesNotWaitForCleaningToFinish() throws Exception {
        var begun = new CountDownLatch(1);
        var resume = new CountDownLatch(1);
        onChange(
                "write 00000000000000000000.log.cleaned",
                () -> {
                    begun.countDown();
                    try {
                        assertThat(resume.await(10, TimeUnit.SECONDS)).isTrue();
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                });
        node.directories
                .cleaner()
                .start(new CleanerLimits(true, 2, 1 << 22, 0.9, 65536, Double.MAX_VALUE, 1));
        assertThat(begun.await(10, TimeUnit.SECONDS)).isTrue();
        var stopping = new Thread(() -> node.directories.close(1));
        stopping.start();
        resume.countDown();
        stopping.join(10_000);

        assertThat(stopping.isAlive()).isFalse();
        node.handles.close();
        assertThat(files(node.partitionPath(), ".cleaned")).isEmpty();
        node.open();
        log = java.util.Objects.requireNonNull(node.directories.get(ORDERS));
        assertThat(CleanedLog.table(log)).containsEntry("a", "3").hasSize(4);
    }

    @Test
    void throttledThreadsCleanSeveralLogs() throws Exception {
        PartitionLog other = node.directories.create(OTHER, new Uuid(9, 9), COMPACT);
        append(other, batch().pairs("x=1"), batch().pairs("x=2"));
        other.roll();
        // A rate of 4 KiB per second causes a pause after each step.
        node.directories.cleaner().start(new CleanerLimits(true, 2, 1 << 22, 0.9, 65536, 4096, 1));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (cleanedUpTo(node, ORDERS) < 5 || cleanedUpTo(node, OTHER) < 2) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            Thread.onSpinWait();
        }

        assertThat(pairs(other)).containsExactly("x=2");
        assertThat(pairs(log)).containsExactly("b=1", "a=3", "c=3", "d=4");
        assertThat(node.directories.cleaner().status().last()).isNotEmpty();
    }

    @Test
    void corruptBatchMarksOnlyItsLogUncleanable() throws IOException {
        Path segment = files(node.partitionPath(), "0.log").getFirst();
        byte[] intact = Files.readAllBytes(segment);
        byte[] corrupt = intact.clone();
        corrupt[corrupt.length - 3] ^= 1;
        Files.write(segment, corrupt);
        PartitionLog other = node.directories.create(OTHER, new Uuid(9, 9), COMPACT);
        append(other, batch().pairs("x=1"), batch().pairs("x=2"));
        other.roll();

        clean(node);

        assertThat(pairs(other)).containsExactly("x=2");
        assertThat(node.directories.cleaner().status().uncleanable())
                .extracting(UncleanableLog::partition)
                .containsExactly(ORDERS);
        assertThat(node.directories.cleaner().status().uncleanable())
                .first()
                .extracting(UncleanableLog::reason)
                .asString()
                .contains("00000000000000000000.log is corrupt at byte ", "CRC_MISMATCH");
        assertThat(Files.readAllBytes(segment)).isEqualTo(corrupt);

        Files.write(segment, intact);
        assertThat(log.repair().damaged().getFirst().inspect(() -> false)).isFalse();
        assertThat(clean(node)).isZero();
        node.monotonicAheadMs.addAndGet(60_000);
        assertThat(clean(node)).isEqualTo(1);
        assertThat(pairs(log)).containsExactly("b=1", "a=3", "c=3", "d=4");
        assertNoLeftovers();
    }

    /// Such an error occurs when a codec's native library cannot be loaded.
    @Test
    void errorDuringCleaningMarksOnlyItsLogUncleanable() throws IOException {
        PartitionLog other = node.directories.create(OTHER, new Uuid(9, 9), COMPACT);
        append(other, batch().pairs("x=1"), batch().pairs("x=2"));
        other.roll();
        onChange(
                "write 00000000000000000000.log.cleaned",
                () -> {
                    throw new NoClassDefFoundError("planted");
                });

        // The count includes the failed attempt on whichever log comes first.
        assertThat(clean(node)).isEqualTo(2);

        assertThat(node.directories.cleaner().status().uncleanable())
                .singleElement()
                .satisfies(uncleanable -> assertThat(uncleanable.reason()).contains("planted"));
        node.monotonicAheadMs.addAndGet(60_000);
        assertThat(clean(node)).isEqualTo(1);
        assertThat(pairs(other)).containsExactly("x=2");
        assertThat(pairs(log)).containsExactly("b=1", "a=3", "c=3", "d=4");
        assertNoLeftovers();
    }

    /// In Apache Kafka 4.3.1, 33 KB that decompress to 1 GiB kill the only cleaner thread.
    @Test
    void decompressionBombMarksLogUncleanableWithBoundedMemory() throws IOException {
        PartitionLog other = node.directories.create(OTHER, new Uuid(9, 9), COMPACT);
        byte[] zeros = new byte[1 << 20];
        ByteBuf bomb = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(bomb, Codec.of(Compression.ZSTD))) {
            for (int i = 0; i < 140; i++) {
                builder.append(1_000, new byte[] {1}, zeros);
            }
            builder.finish();
        }
        append(other, bomb);
        other.roll();

        clean(node);

        assertThat(node.directories.cleaner().status().uncleanable())
                .singleElement()
                .satisfies(uncleanable -> {
                    assertThat(uncleanable.partition()).isEqualTo(OTHER);
                    assertThat(uncleanable.reason())
                            .contains("zstd data decompresses to more than 134217728 bytes");
                });
        assertThat(pairs(log)).containsExactly("b=1", "a=3", "c=3", "d=4");
    }
}
