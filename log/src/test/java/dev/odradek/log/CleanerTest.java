package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.CleanedLog.COMPACT;
import static dev.odradek.log.CleanedLog.append;
import static dev.odradek.log.CleanedLog.clean;
import static dev.odradek.log.CleanedLog.cleanedUpTo;
import static dev.odradek.log.CleanedLog.dump;
import static dev.odradek.log.CleanedLog.files;
import static dev.odradek.log.CleanedLog.pairs;
import static dev.odradek.log.node.TestNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.node.TestNode;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.TimestampType;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class CleanerTest {
    @TempDir Path path;
    TestNode node;
    PartitionLog log;

    @BeforeEach
    void start() {
        node = new TestNode(path);
        node.config = COMPACT;
        log = node.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void retainsLatestRecordOfEachKeyAtItsOffset(Compression codec) throws IOException {
        append(
                log,
                batch().compressed(codec).pairs("a=1", "b=1", "c=1"),
                batch().compressed(codec).pairs("a=2", "b=2"),
                batch().compressed(codec).pairs("a=3", "d=3"));
        log.roll();
        append(log, batch().compressed(codec).pairs("a=4", "c=4"));

        assertThat(clean(node)).isEqualTo(1);

        // The active segment is not cleaned, and its keys do not supersede older records.
        assertThat(pairs(log)).containsExactly("c=1", "b=2", "a=3", "d=3", "a=4", "c=4");
        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(7);
        assertThat(dump(node.partitionPath()))
                .filteredOn(line -> line.startsWith("batch"))
                .extracting(line -> line.substring(0, line.indexOf(" magic")))
                .containsExactly("batch 0..2", "batch 3..4", "batch 5..6", "batch 7..8");
    }

    /// A delete horizon enlarges the timestamps of a batch.
    @Test
    void outputThatOutgrowsASegmentContinuesInAnother() throws IOException {
        node.wallMs.set(1_000_000_000);
        append(log, batch().producer(8, 0, 0).transactional().pairs("aborted=1"));
        for (int i = 0; i < 2_000; i++) {
            append(log, batch().pairs("deleted" + i, "kept" + i + "=1"));
        }
        List<String> kept = pairs(log).subList(1, 4_001);
        append(log, batch().producer(8, 0, -1).marker(false, 1));
        log.roll();
        node.cleanedBytesMax = Math.toIntExact(log.sizeBytes());

        assertThat(clean(node)).isEqualTo(1);

        assertThat(node.directories.cleaner().status().uncleanable()).isEmpty();
        assertThat(files(node.partitionPath(), ".log"))
                .hasSize(3)
                .allMatch(file -> file.toFile().length() <= node.cleanedBytesMax);
        assertThat(files(node.partitionPath(), ".txnindex"))
                .as("the abort is indexed with its marker")
                .singleElement()
                .matches(file -> !file.endsWith("%020d.txnindex".formatted(0)));
        assertThat(pairs(log)).isEqualTo(kept);
        assertThat(pairs(node.killAndRestart())).isEqualTo(kept);
        assertThat(pairs(node.restart())).isEqualTo(kept);
    }

    @Test
    void cleanedLogSurvivesCleanAndUncleanShutdown() throws IOException {
        append(log, batch().pairs("a=1", "b=1"), batch().pairs("a=2"), batch().pairs("b=2"));
        log.roll();
        append(log, batch().pairs("c=3"));
        clean(node);
        List<String> before = pairs(log);

        assertThat(pairs(node.restart())).isEqualTo(before);
        assertThat(pairs(node.killAndRestart())).isEqualTo(before);
        assertThat(files(node.partitionPath(), ".cleaned")).isEmpty();
        assertThat(files(node.partitionPath(), ".swap")).isEmpty();
    }

    @Test
    void retainsTombstoneUntilDeleteHorizon() throws IOException {
        node.wallMs.set(50_000);
        append(log, batch().at(40_000).pairs("a=1", "b=1"), batch().at(40_001).pairs("a"));
        log.roll();

        clean(node);
        assertThat(pairs(log)).containsExactly("b=1", "a");
        assertThat(dump(node.partitionPath()))
                .anyMatch(line ->
                        line.startsWith("batch 2..2 magic 2 epoch 0 attributes 64")
                                && line.contains(" times 51000..40001 "));

        node.wallMs.set(50_999);
        append(log, batch().at(41_000).pairs("x=1"));
        log.roll();
        clean(node);
        assertThat(pairs(log)).containsExactly("b=1", "a", "x=1");

        node.wallMs.set(51_000);
        append(log, batch().at(41_000).pairs("y=1"));
        log.roll();
        clean(node);
        assertThat(pairs(log)).containsExactly("b=1", "x=1", "y=1");
    }

    @Test
    void keepsExpiredTombstonesAndMarkersWhileAnotherReplicaNeedsThem() throws IOException {
        append(
                log,
                batch().pairs("a=1"),
                batch().pairs("a"),
                batch().producer(7, 0, 0).transactional().pairs("b=1"),
                batch().producer(7, 0, -1).marker(false, 1),
                batch().producer(7, 0, 1).pairs("x=0"));
        log.roll();
        clean(node);
        append(log, batch().pairs("x=0"));
        log.roll();
        clean(node);

        log.maintenance().retainTombstones(true);
        append(log, batch().pairs("late"));
        for (int run = 0; run < 4; run++) {
            cleanAfterDeleteRetention();
        }
        assertThat(pairs(log)).containsExactly("a", "late", "x=1");
        assertThat(dump(node.partitionPath())).anyMatch(line -> line.contains(" ABORT"));

        log.maintenance().retainTombstones(false);
        cleanAfterDeleteRetention();
        assertThat(pairs(log)).containsExactly("late", "x=1");
        assertThat(dump(node.partitionPath())).noneMatch(line -> line.contains(" ABORT"));
    }

    /// If a copy of this log became the leader, it would otherwise let a returning leader of epoch
    /// 0 keep uncommitted records at offset 1.
    @Test
    void keepsFirstHeaderOfEachEpochWhileAnotherReplicaIsOutOfSync() throws IOException {
        log.appendAsFollower(
                Batches.join(
                        batch().epoch(0).pairs("a=0"),
                        batch().epoch(3).offset(1).pairs("b=1"),
                        batch().epoch(3).offset(2).pairs("b=2"),
                        batch().epoch(3).offset(3).pairs("b=3")));
        log.highWatermark(4);
        log.roll();
        log.maintenance().retainTombstones(true);

        clean(node);

        List<Long> baseOffsets = new ArrayList<>();
        var scanner =
                new BatchScanner()
                        .over(
                                Unpooled.wrappedBuffer(
                                        Files.readAllBytes(
                                                node.partitionPath()
                                                        .resolve("00000000000000000000.log"))));
        while (scanner.next()) {
            baseOffsets.add(scanner.batch().baseOffset());
        }
        assertThat(baseOffsets).containsExactly(0L, 1L, 3L);
        assertThat(pairs(log)).containsExactly("a=0", "b=3");
    }

    @Test
    void recoveryDoesNotReopenATransactionWhoseMarkerWasRemoved() throws IOException {
        append(
                log,
                batch().pairs("kept=1"),
                batch().producer(7, 0, 0).transactional().pairs("a=1"));
        // The offsets are too far apart for one segment, so the cleaner keeps the boundary.
        long boundary = Integer.MAX_VALUE;
        log.appendAsFollower(batch().offset(boundary - 1).epoch(0).pairs("b=1"));
        log.roll();
        append(log, batch().producer(7, 1, -1).marker(false, 1));
        for (int run = 0; run < 4; run++) {
            cleanAfterDeleteRetention();
        }
        assertThat(dump(node.partitionPath())).noneMatch(line -> line.contains(" ABORT"));
        // The restart checkpoints the recovery point.
        node.restart();
        Path atBoundary =
                SegmentFiles.path(
                        node.partitionPath(), boundary, SegmentFiles.Kind.PRODUCER_SNAPSHOT);
        for (Path snapshot : files(node.partitionPath(), ".snapshot")) {
            if (snapshot.compareTo(atBoundary) > 0) {
                Files.delete(snapshot);
            }
        }

        log = node.killAndRestart();
        log.highWatermark(log.logEndOffset());

        assertThat(log.lastStableOffset()).isEqualTo(log.logEndOffset());
    }

    private void cleanAfterDeleteRetention() throws IOException {
        node.wallMs.addAndGet(10_000);
        append(log, batch().pairs("x=1"));
        log.roll();
        clean(node);
    }

    /// The cleaner loads aborted transactions for a bounded range of offsets at a time.
    @Test
    void removesAbortedRecordsOfTransactionsThatSpanManyOffsets() throws IOException {
        var filler = new String[15_000];
        Arrays.fill(filler, "filler=1");
        append(log, batch().pairs("a=kept"));
        int sequence = 0;
        for (int i = 0; i < 4; i++) {
            append(
                    log,
                    batch().producer(7, 0, sequence++).transactional().pairs("a=aborted"),
                    batch().pairs(filler),
                    batch().producer(7, 0, sequence++).transactional().pairs("b=aborted"),
                    batch().producer(7, 0, -1).marker(false, 1),
                    batch().producer(7, 0, sequence++).transactional().pairs("c" + i + "=kept"),
                    batch().producer(7, 0, -1).marker(true, 1));
        }
        log.roll();

        clean(node);

        assertThat(pairs(log))
                .containsExactly("a=kept", "c0=kept", "c1=kept", "c2=kept", "filler=1", "c3=kept");
    }

    @Test
    void removesAbortedRecordsNearTheHighestOffset() throws IOException {
        var _ = log.appendAsFollower(batch().offset(Long.MAX_VALUE - 100).epoch(0).pairs("a=kept"));
        append(
                log,
                batch().producer(7, 0, 0).transactional().pairs("a=aborted"),
                batch().producer(7, 0, -1).marker(false, 1));
        log.roll();

        clean(node);

        assertThat(pairs(log)).containsExactly("a=kept");
    }

    @Test
    void removesAbortedRecordsImmediatelyAndMarkerAtDeleteHorizon() throws IOException {
        node.wallMs.set(50_000);
        append(
                log,
                batch().pairs("a=1"),
                batch().producer(7, 0, 0).transactional().pairs("a=2", "b=2"),
                batch().producer(7, 0, -1).marker(false, 1),
                batch().producer(7, 0, 2).transactional().pairs("c=3"),
                batch().producer(7, 0, -1).marker(true, 1));
        log.roll();

        clean(node);
        assertThat(pairs(log)).containsExactly("a=1", "c=3");
        assertThat(dump(node.partitionPath()))
                .anyMatch(line -> line.contains(" ABORT"))
                .anyMatch(line -> line.contains(" COMMIT"));

        node.wallMs.set(60_000);
        append(log, batch().pairs("d=1"));
        log.roll();
        clean(node);
        assertThat(dump(node.partitionPath())).anyMatch(line -> line.contains(" ABORT"));
        node.wallMs.set(70_000);
        append(log, batch().pairs("d=2"));
        log.roll();
        clean(node);
        assertThat(pairs(log)).containsExactly("a=1", "c=3", "d=2");
        assertThat(dump(node.partitionPath()))
                .noneMatch(line -> line.contains(" ABORT"))
                .anyMatch(line -> line.contains(" COMMIT"));
    }

    @Test
    void doesNotCleanPastOpenTransaction() throws IOException {
        append(log, batch().pairs("a=1"), batch().pairs("a=2"));
        log.roll();
        append(log, batch().producer(7, 0, 0).transactional().pairs("a=3"));
        log.roll();
        append(log, batch().pairs("a=4"));
        log.roll();

        clean(node);

        assertThat(pairs(log)).containsExactly("a=2", "a=3", "a=4");
        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(2);
    }

    @Test
    void retainsEmptyLastBatchOfActiveProducer() throws IOException {
        append(log, batch().producer(7, 3, 0).pairs("a=1", "b=1"), batch().pairs("a=2", "b=2"));
        log.roll();
        append(log, batch().pairs("z=1"));
        clean(node);
        assertThat(pairs(log)).containsExactly("a=2", "b=2", "z=1");
        assertThat(dump(node.partitionPath()))
                .anyMatch(line ->
                        line.contains("batch 0..1 magic 2")
                                && line.contains("producer 7/3/0 count 0"));

        // Rebuild the producer state from the log alone, as a new follower does.
        node.kill();
        for (Path snapshot : files(node.partitionPath(), ".snapshot")) {
            Files.delete(snapshot);
        }
        log = node.start();

        assertThat(log.activeProducers())
                .extracting(ActiveProducer::producerId, ActiveProducer::lastSequence)
                .containsExactly(org.assertj.core.groups.Tuple.tuple(7L, 1));
    }

    @Test
    void mergesSegmentsThatFitInOne() throws IOException {
        for (int i = 0; i < 10; i++) {
            append(log, batch().pairs("key" + i + "=1", "same=" + i));
            log.roll();
        }
        assertThat(log.segmentCount()).isEqualTo(11);

        clean(node);

        assertThat(log.segmentCount()).isEqualTo(2);
        assertThat(pairs(log)).hasSize(11);
        node.config = COMPACT.with(COMPACT.segments().withSegmentBytes((int) log.sizeBytes() - 1));
        log.reconfigure(node.config);
        append(log, batch().pairs("other=1"));
        log.roll();
        clean(node);
        assertThat(log.segmentCount()).isEqualTo(3);
    }

    @Test
    void recordAboveTheDecompressedLimitBlocksCompactionUntilTheLimitIsRaised() throws IOException {
        String large = "b=" + "x".repeat(2_000);
        append(log, batch().compressed(Compression.GZIP).pairs("a=1", large, "a=2"));
        log.roll();
        log.reconfigure(
                COMPACT.with(
                        new MessageConfig(1 << 20, 1_000, TimestampType.CREATE_TIME, 0, 0, null)));

        clean(node);
        assertThat(pairs(log)).containsExactly("a=1", large, "a=2");

        log.reconfigure(COMPACT);
        node.advanceMs(3_600_000);
        clean(node);
        assertThat(pairs(log)).containsExactly(large, "a=2");
    }

    @Test
    void skipsRecordsWithinMinCompactionLag() throws IOException {
        log.reconfigure(COMPACT.with(new CompactionConfig(true, 1_000, 1_000, Long.MAX_VALUE, 0)));
        append(log, batch().at(1_000).pairs("a=1"), batch().at(1_000).pairs("a=2"));
        log.roll();
        append(log, batch().at(1_500).pairs("a=3"));
        log.roll();

        node.wallMs.set(1_999);
        assertThat(clean(node)).isZero();
        node.wallMs.set(2_000);
        assertThat(clean(node)).isEqualTo(1);
        assertThat(pairs(log)).containsExactly("a=2", "a=3");
    }

    @Test
    void cleansAtMinDirtyRatioOrMaxCompactionLag() throws IOException {
        log.reconfigure(COMPACT.with(new CompactionConfig(true, 1_000, 0, 10_000, 0.5)));
        append(log, batch().at(100).pairs("a=1", "b=1", "c=1"));
        log.roll();
        assertThat(clean(node)).isEqualTo(1);
        append(log, batch().at(10_000).pairs("a=2"));
        log.roll();

        node.wallMs.set(20_000);
        assertThat(clean(node)).isZero();
        node.wallMs.set(20_001);
        assertThat(clean(node)).isEqualTo(1);
        assertThat(pairs(log)).containsExactly("b=1", "c=1", "a=2");
    }

    @Test
    void cleansInSeveralRoundsWithSmallOffsetMap() throws IOException {
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 30; i++) {
                append(log, batch().pairs("key" + i + "=" + round));
            }
            log.roll();
        }

        assertThat(clean(node, 24 * 20)).isGreaterThan(3);

        assertThat(pairs(log))
                .containsExactlyElementsOf(
                        java.util.stream.IntStream.range(0, 30)
                                .mapToObj(i -> "key" + i + "=2")
                                .toList());
    }

    @Test
    void appliesBothCompactAndDeletePolicies() throws IOException {
        log.reconfigure(COMPACT.with(new RetentionConfig(true, 10_000, -1, 3_600_000)));
        append(log, batch().at(1_000).pairs("a=1", "b=1"), batch().at(1_000).pairs("a=2"));
        log.roll();
        clean(node);
        assertThat(pairs(log)).containsExactly("b=1", "a=2");
        append(log, batch().at(20_000).pairs("c=1"), batch().at(20_000).pairs("c=2"));
        log.roll();

        node.wallMs.set(21_000);
        assertThat(log.maintenance().applyRetention()).isEqualTo(1);
        clean(node);

        assertThat(log.logStartOffset()).isEqualTo(3);
        assertThat(pairs(log)).containsExactly("c=2");
        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(5);
    }

    @Test
    void truncationLowersCleanerCheckpoint() throws IOException {
        append(log, batch().pairs("a=1"), batch().pairs("b=1"), batch().pairs("c=1"));
        log.roll();
        clean(node);
        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(3);

        log.truncateTo(1);

        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(1);
        append(log, batch().pairs("a=2"), batch().pairs("a=3"));
        log.roll();
        clean(node);
        assertThat(pairs(log)).containsExactly("a=3");
    }

    @Test
    void checkpointBeyondTheLogEndDoesNotApplyToLaterRecords() throws IOException {
        node.stop();
        Files.writeString(path.resolve("cleaner-offset-checkpoint"), "0\n1\norders 0 2\n");
        log = node.start();
        append(log, batch().pairs("a=1"), batch().pairs("a=2"), batch().pairs("b=1"));
        log.roll();
        log = node.restart();

        clean(node);

        assertThat(pairs(log)).containsExactly("a=2", "b=1");
    }

    @Test
    void recreatedTopicIsDirtyFromLogStart() throws IOException {
        append(log, batch().pairs("a=1"), batch().pairs("a=2"));
        log.roll();
        clean(node);
        node.directories.delete(ORDERS);

        assertThat(cleanedUpTo(node, ORDERS)).isEqualTo(-1);
        log = node.directories.create(ORDERS, new dev.odradek.wire.codec.Uuid(1, 1), COMPACT);
        append(log, batch().pairs("a=1"), batch().pairs("a=2"), batch().pairs("a=3"));
        log.roll();
        clean(node);
        assertThat(pairs(log)).containsExactly("a=3");
    }

    @Test
    void removesRecordsWithoutKey() throws IOException {
        append(log, batch().of("no key"), batch().pairs("a=1"));
        log.roll();

        clean(node);

        assertThat(pairs(log)).containsExactly("a=1");
    }

    @Test
    void preservesHeadersAndTimestamps() throws IOException {
        var target = io.netty.buffer.Unpooled.buffer();
        try (var builder =
                new dev.odradek.wire.record.RecordBatchBuilder(
                        target, dev.odradek.wire.compress.Codec.NONE)) {
            byte[] key = {1};
            var headers = new EncodedHeaders().addBytes("h", new byte[] {7}).addBytes("n", null);
            builder.append(0, 5, new byte[] {2}, key, EncodedHeaders.NONE);
            builder.append(1, 9, key, key, headers);
            builder.finish();
        }
        append(log, target, batch().pairs("\u0002=new"));
        log.roll();

        clean(node);

        assertThat(dump(node.partitionPath())).contains("  1 at 9 \u0001=\u0001 h:07 n:null");
    }

    @Test
    void readerCanFinishReadingReplacedSegment() throws IOException {
        append(log, batch().pairs("a=1"), batch().pairs("a=2"));
        log.roll();
        var slice = (LogSlice) log.read(0, 10_000, ReadBound.LOG_END, true);

        clean(node);

        var held = io.netty.buffer.Unpooled.buffer();
        slice.readInto(held);
        slice.release();
        assertThat(pairs(held)).containsExactly("a=1", "a=2");
        assertThat(pairs(log)).containsExactly("a=2");
    }

    @Test
    void recordWithTheKeyOfAMarkerDoesNotSupersedeIt() throws IOException {
        append(
                log,
                batch().producer(7, 0, 0).transactional().pairs("a=committed"),
                batch().producer(7, 0, -1).marker(true, 1),
                batch().producer(7, 0, 1).transactional().pairs("b=aborted"),
                batch().producer(7, 0, -1).marker(false, 1),
                batch().pairs(
                                "\0\0\0\1=key of a commit marker",
                                "\0\0\0\0=key of an abort marker"));
        log.roll();

        assertThat(clean(node)).isEqualTo(1);

        assertThat(pairs(log)).hasSize(3).startsWith("a=committed");
        assertThat(dump(node.partitionPath()))
                .anyMatch(line -> line.endsWith(" COMMIT"))
                .anyMatch(line -> line.endsWith(" ABORT"));
    }

    /// Otherwise a new replica would end earlier, and reuse offsets as the leader.
    @Test
    void copyOfLogReachesEndOffsetAfterLastRecordIsRemoved(@TempDir Path other) throws IOException {
        append(log, batch().pairs("a=1"), batch().of("no key"));
        log.roll();
        clean(node);

        try (var follower = new TestNode(other)) {
            PartitionLog copy = follower.start();
            copy.appendAsFollower(TestNode.readAll(log, 0, ReadBound.LOG_END));

            assertThat(pairs(copy)).containsExactly("a=1");
            assertThat(copy.logEndOffset()).isEqualTo(2);
        }
    }
}
