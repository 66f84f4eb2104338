package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.Batches;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Damages the files of a log with offsets 0 to 39, in segments of ten batches.
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class DamagedLogTest {
    private static final int BATCH_BYTES = batch().ofSize(1, 100).readableBytes();
    private static final long NOW_MS = 1_800_000_000_000L;

    @TempDir Path path;
    private TestNode node;
    private PartitionLog log;

    private enum Damage {
        ZEROED_START,
        ZEROED_MIDDLE,
        LENGTH_BIT,
        MAGIC_BIT,
        HIGHER_OFFSET,
        LOWER_OFFSET,
        HIGHER_FIRST_OFFSET,
        HIGHER_LAST_OFFSET,
        CUT_WITHIN_BATCH,
        CUT_BETWEEN_BATCHES,
        LAST_BATCH_LOST,
        EMPTIED;

        void apply(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            int middle = 4 * BATCH_BYTES;
            switch (this) {
                case ZEROED_START -> Arrays.fill(bytes, 0, 400, (byte) 0);
                case ZEROED_MIDDLE -> Arrays.fill(bytes, middle, middle + 400, (byte) 0);
                case LENGTH_BIT -> bytes[middle + 9] ^= 1;
                case MAGIC_BIT -> bytes[middle + 16] ^= 1;
                case HIGHER_OFFSET -> bytes[middle + 7] ^= 1;
                case LOWER_OFFSET -> bytes[middle + 7] ^= 2;
                case HIGHER_FIRST_OFFSET -> bytes[7] ^= 1;
                case HIGHER_LAST_OFFSET -> bytes[9 * BATCH_BYTES + 7] ^= 8;
                case CUT_WITHIN_BATCH -> bytes = Arrays.copyOf(bytes, middle + 80);
                case CUT_BETWEEN_BATCHES -> bytes = Arrays.copyOf(bytes, middle);
                case LAST_BATCH_LOST -> bytes = Arrays.copyOf(bytes, 9 * BATCH_BYTES);
                case EMPTIED -> bytes = new byte[0];
            }
            Files.write(file, bytes);
        }
    }

    @BeforeEach
    void fill() {
        node = new TestNode(path);
        node.wallMs.set(NOW_MS);
        node.trustsPageCache = true;
        node.config =
                node.config.with(
                        node.config
                                .segments()
                                .withSegmentBytes(10 * BATCH_BYTES)
                                .withIndexIntervalBytes(200));
        log = node.start();
        for (int i = 0; i < 40; i++) {
            log.appendAsLeader(batch().at(NOW_MS + i).ofSize(1, 100), 0, AppendOrigin.CLIENT);
        }
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private Path file(long baseOffset, Kind kind) {
        return SegmentFiles.path(node.partitionPath(), baseOffset, kind);
    }

    private void stop(boolean cleanly) {
        if (cleanly) {
            node.stop();
        } else {
            node.kill();
        }
    }

    /// Reads as a consumer does, and fails on a gap.
    private void consume(int maxBytes) throws IOException {
        log.highWatermark(log.logEndOffset());
        for (long offset = 0; offset < 40; ) {
            var slice = (LogSlice) log.read(offset, maxBytes, ReadBound.HIGH_WATERMARK, true);
            ByteBuf bytes = Unpooled.buffer();
            slice.readInto(bytes);
            slice.release();
            var scanner = new BatchScanner().over(bytes);
            assertThat(scanner.next()).as("a batch at offset %d", offset).isTrue();
            do {
                assertThat(scanner.batch().baseOffset()).isEqualTo(offset++);
            } while (scanner.next());
        }
    }

    private void assertOnlyDamagedRangeFails() throws IOException {
        assertThatThrownBy(() -> consume(1)).isInstanceOf(LogFailureException.class);
        assertThatThrownBy(() -> consume(1 << 20)).isInstanceOf(LogFailureException.class);
        assertThat(log.isDamaged()).isTrue();
        assertThat(log.failure()).isNull();
        assertThat(countFrom(20)).isEqualTo(20);
    }

    private int countFrom(long offset) throws IOException {
        return Batches.values(TestNode.readAll(log, offset, ReadBound.LOG_END)).size();
    }

    private List<Path> keptFiles() throws IOException {
        try (var files = Files.list(node.partitionPath())) {
            return files.filter(file -> file.toString().endsWith(".damaged")).sorted().toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void failsReadsOfSegmentDamagedInUse(Damage damage) throws IOException {
        damage.apply(file(10, Kind.LOG));
        assertOnlyDamagedRangeFails();
        log = node.restart();
        assertOnlyDamagedRangeFails();
    }

    @ParameterizedTest
    @EnumSource
    void failsReadsOfSegmentDamagedAfterKill(Damage damage) throws IOException {
        node.kill();
        damage.apply(file(10, Kind.LOG));
        log = node.start();
        assertOnlyDamagedRangeFails();
        log = node.restart();
        assertOnlyDamagedRangeFails();
    }

    @ParameterizedTest
    @EnumSource
    void rebuiltIndexDoesNotHideDamage(Damage damage) throws IOException {
        node.stop();
        damage.apply(file(10, Kind.LOG));
        Files.delete(file(10, Kind.OFFSET_INDEX));
        log = node.start();
        assertOnlyDamagedRangeFails();
        assertThatThrownBy(
                        () -> {
                            for (int i = 10; i < 20; i++) {
                                log.offsetForTimestamp(NOW_MS + i);
                            }
                        })
                .isInstanceOf(LogFailureException.class);
    }

    @Test
    void rebuiltIndexReachesBatchesAfterDamage() throws IOException {
        node.stop();
        Damage.ZEROED_START.apply(file(10, Kind.LOG));
        Files.delete(file(10, Kind.OFFSET_INDEX));
        log = node.start();
        assertThat(countFrom(13)).isEqualTo(27);
    }

    @ParameterizedTest
    @CsvSource({"0,true", "0,false", "10,true", "10,false"})
    void failsReadsOfMissingSegmentUntilItIsRestored(long baseOffset, boolean cleanly)
            throws IOException {
        stop(cleanly);
        byte[] content = Files.readAllBytes(file(baseOffset, Kind.LOG));
        Files.delete(file(baseOffset, Kind.LOG));
        node.start();
        log = node.restart();
        assertThat(log.logStartOffset()).isZero();
        assertOnlyDamagedRangeFails();

        node.stop();
        Files.write(file(baseOffset, Kind.LOG), content);
        log = node.start();
        consume(1);
    }

    @Test
    void startsAfterUnlistedOldestSegmentWhoseFilesWereAllDeleted() throws IOException {
        node.stop();
        node.deleteInventory();
        for (Kind kind : Kind.values()) {
            Files.deleteIfExists(file(0, kind));
        }

        log = node.start();

        assertThat(log.logStartOffset()).isEqualTo(10);
        assertThat(log.isDamaged()).isFalse();
    }

    @Test
    void doesNotOfferLostSegmentForRemoteStorage() throws IOException {
        node.stop();
        Files.delete(file(10, Kind.LOG));
        node.start();
        log = node.restart();
        log.reconfigure(node.config.with(new TieringConfig(true, false, false, -1, -1, 0, -1)));
        log.highWatermark(40);
        assertThatThrownBy(() -> log.tiering().nextToCopy(10))
                .hasCauseInstanceOf(DamagedSegmentException.class);
        assertThat(log.failure()).isNull();
    }

    @Test
    void interruptedDeletionIsNoDamage() throws IOException {
        node.kill();
        node.deleteInventory();
        Files.move(file(0, Kind.LOG), Path.of(file(0, Kind.LOG) + ".deleted"));
        assertThat(node.start().logStartOffset()).isEqualTo(10);
    }

    @Test
    void noticesLostSegmentBesideTheFilesThatItReplaced() throws IOException {
        node.kill();
        for (Kind kind : List.of(Kind.LOG, Kind.OFFSET_INDEX, Kind.TIME_INDEX)) {
            Files.copy(file(10, kind), Path.of(file(10, kind) + ".deleted"));
        }
        Files.delete(file(10, Kind.LOG));

        log = node.start();

        assertOnlyDamagedRangeFails();
    }

    @Test
    void onlyGapFromCompactedLeaderAtARollIsNoLoss() throws IOException {
        log.appendAsFollower(batch().offset(45).epoch(0).ofSize(1, 100));
        node.kill();
        node.trustsPageCache = false;

        assertThat(node.start().logEndOffset()).isEqualTo(46);
    }

    @Test
    void gapsCopiedFromCompactedLeaderAreNoDamage() throws IOException {
        for (int offset = 45; offset < 120; offset += 3) {
            log.appendAsFollower(batch().offset(offset).epoch(0).ofSize(1, 100));
        }
        node.stop();
        Files.delete(file(30, Kind.TIME_INDEX));
        log = node.start();
        for (int offset = 43; offset < 118; offset++) {
            assertThat(countFrom(offset)).isEqualTo((120 - offset) / 3);
        }
        assertThat(log.isDamaged()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(
            names = {"ZEROED_MIDDLE", "LENGTH_BIT", "MAGIC_BIT", "HIGHER_OFFSET", "LOWER_OFFSET"})
    void servesBatchesAfterDamageInActiveSegment(Damage damage) throws IOException {
        node.kill();
        damage.apply(file(30, Kind.LOG));

        log = node.start();

        assertThat(node.directories.hasLostRecords(log.topicPartition())).isTrue();
        for (int starts = 1; starts <= 2; starts++) {
            assertThat(log.isDamaged()).isTrue();
            assertThat(countFrom(37)).isEqualTo(3);
            assertThatThrownBy(() -> consume(1)).isInstanceOf(LogFailureException.class);
            log = node.restart();
        }
        assertThat(keptFiles()).isEmpty();
    }

    @Test
    void truncationOfTheWholeDamagedSegmentEndsTheDamage() throws IOException {
        node.kill();
        Damage.MAGIC_BIT.apply(file(30, Kind.LOG));
        log = node.start();

        log.truncateTo(30);

        assertThat(log.isDamaged()).isFalse();
        assertThat(node.restart().isDamaged()).isFalse();
    }

    @Test
    void truncationThatMeetsDamageChangesNothingAndCanBeRepeated() throws IOException {
        byte[] intact = Files.readAllBytes(file(20, Kind.LOG));
        Damage.ZEROED_MIDDLE.apply(file(20, Kind.LOG));

        assertThatThrownBy(() -> log.truncateTo(26)).isInstanceOf(LogFailureException.class);
        assertThatThrownBy(() -> log.setAsideFrom(26)).isInstanceOf(LogFailureException.class);

        assertThat(keptFiles()).isEmpty();
        assertThat(log.failure()).isNull();
        assertThat(log.isDamaged()).isTrue();
        assertThat(countFrom(30)).isEqualTo(10);
        Files.write(file(20, Kind.LOG), intact);
        log.truncateTo(26);
        assertThat(log.logEndOffset()).isEqualTo(26);
    }

    /// A repair could not replace these batches, because the leader has other records there.
    @ParameterizedTest
    @CsvSource({
        "ZEROED_START,20",
        "HIGHER_FIRST_OFFSET,20",
        "ZEROED_MIDDLE,24",
        "LENGTH_BIT,24",
        "MAGIC_BIT,24",
        "HIGHER_OFFSET,24",
        "LOWER_OFFSET,24"
    })
    void truncatesAtDamageThatStartsAtTheOffset(Damage damage, int offset) throws IOException {
        damage.apply(file(20, Kind.LOG));
        byte[] bytes = Files.readAllBytes(file(20, Kind.LOG));
        byte[] removed = Arrays.copyOfRange(bytes, (offset - 20) * BATCH_BYTES, bytes.length);

        assertThat(log.setAsideFrom(offset)).isTrue();

        assertThat(keptFiles()).anySatisfy(kept -> assertThat(kept).hasBinaryContent(removed));
        assertThat(log.isDamaged()).isFalse();
        log.appendAsLeader(batch().ofSize(1, 100), 1, AppendOrigin.CLIENT);
        assertThat(countFrom(0)).isEqualTo(offset + 1);
        log = node.killAndRestart();
        assertThat(log.isDamaged()).isFalse();
        assertThat(countFrom(0)).isEqualTo(offset + 1);
    }

    /// The damage starts at offset 24, which must stay in the log.
    @ParameterizedTest
    @EnumSource(
            names = {"ZEROED_MIDDLE", "LENGTH_BIT", "MAGIC_BIT", "HIGHER_OFFSET", "LOWER_OFFSET"})
    void truncationDoesNotCutDamagedRecordsBelowTheOffset(Damage damage) throws IOException {
        damage.apply(file(20, Kind.LOG));
        byte[] damaged = Files.readAllBytes(file(20, Kind.LOG));

        assertThatThrownBy(() -> log.truncateTo(25)).isInstanceOf(LogFailureException.class);

        assertThat(file(20, Kind.LOG)).hasBinaryContent(damaged);
        assertThat(log.isDamaged()).isTrue();
        assertThat(log.failure()).isNull();
        assertThat(log.logEndOffset()).isEqualTo(40);
    }

    @Test
    void loweredEpochOfOneBatchDoesNotChangeTheEpochs() throws IOException {
        for (int i = 0; i < 4; i++) {
            log.appendAsLeader(batch().ofSize(1, 100), 5, AppendOrigin.CLIENT);
        }
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        var epochs = log.epochs().entries();
        node.kill();
        byte[] bytes = Files.readAllBytes(file(40, Kind.LOG));
        bytes[BATCH_BYTES + 15] ^= 1;
        Files.write(file(40, Kind.LOG), bytes);

        assertThat(node.start().epochs().entries()).isEqualTo(epochs);
    }

    @Test
    void replaysProducersIfTheOnlySnapshotIsLost() throws IOException {
        appendAsProducer(7);
        node.stop();
        for (long offset : List.of(10L, 20L, 30L, 40L, 41L)) {
            Files.delete(file(offset, Kind.PRODUCER_SNAPSHOT));
        }

        assertThat(node.start().hasProducer(7)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            names = {"ZEROED_MIDDLE", "LENGTH_BIT", "MAGIC_BIT", "HIGHER_OFFSET", "LOWER_OFFSET"})
    void keepsBytesCutAtWhatMayBeATornWrite(Damage damage) throws IOException {
        node.kill();
        node.trustsPageCache = false;
        Files.writeString(path.resolve("recovery-point-offset-checkpoint"), "0\n1\norders 0 32\n");
        damage.apply(file(30, Kind.LOG));
        byte[] before = Files.readAllBytes(file(30, Kind.LOG));
        assertThat(node.start().logEndOffset()).isEqualTo(34);
        assertThat(keptFiles().getFirst())
                .hasBinaryContent(Arrays.copyOfRange(before, 4 * BATCH_BYTES, before.length));
    }

    @ParameterizedTest
    @CsvSource({"-1,false", "-7,true", "-9223372036854775808,false"})
    void negativeRecoveryPointCountsAsUnknown(long offset, boolean cleanly) throws IOException {
        stop(cleanly);
        node.trustsPageCache = false;
        Files.writeString(
                path.resolve("recovery-point-offset-checkpoint"),
                "0\n1\norders 0 " + offset + "\n");

        log = node.start();

        assertThat(log.recoveryPoint()).isBetween(0L, 40L);
        log.appendAsLeader(batch().ofSize(1, 100), 0, AppendOrigin.CLIENT);
        log.maintenance().flush();
        assertThat(log.recoveryPoint()).isEqualTo(41);
        assertThat(countFrom(0)).isEqualTo(41);
    }

    @Test
    void servesSegmentsAfterFlushedDamageWithoutRecoveryPoint() throws IOException {
        losePowerAndRecoveryPoint(30);
        Damage.MAGIC_BIT.apply(file(10, Kind.LOG));

        log = node.start();

        assertOnlyDamagedRangeFails();
    }

    /// A log that was compacted, or that Kafka has written, has no mark.
    @ParameterizedTest
    @CsvSource({"-1,40", "20,40", "10,14"})
    void gapEndsTheLogOnlyAfterAnUnflushedRoll(long rolledFrom, long endOffset) throws IOException {
        losePowerAndRecoveryPoint(rolledFrom);
        Damage.CUT_BETWEEN_BATCHES.apply(file(10, Kind.LOG));

        assertThat(node.start().logEndOffset()).isEqualTo(endOffset);
    }

    /// Kafka has compacted a former mirror, and has left its marks.
    @ParameterizedTest
    @CsvSource({"0,40", "10,14"})
    void gapsAfterTheSparseSegmentsShowCompaction(long sparseUpTo, long endOffset)
            throws IOException {
        losePowerAndRecoveryPoint(10);
        new Marks(node.disk, node.partitionPath()).set(Mark.SPARSE, sparseUpTo);
        byte[] bytes = Files.readAllBytes(file(10, Kind.LOG));
        Files.write(file(10, Kind.LOG), Arrays.copyOfRange(bytes, BATCH_BYTES, 4 * BATCH_BYTES));

        assertThat(node.start().logEndOffset()).isEqualTo(endOffset);
    }

    /// The first recovery puts the wrong offset into the index.
    @ParameterizedTest
    @ValueSource(longs = {27, 1 << 24})
    void wrongBaseOffsetOutdatesNoLaterSegment(long baseOffset) throws IOException {
        losePowerAndRecoveryPoint(Mark.NONE);
        byte[] bytes = Files.readAllBytes(file(10, Kind.LOG));
        ByteBuffer.wrap(bytes).putLong(9 * BATCH_BYTES, baseOffset);
        Files.write(file(10, Kind.LOG), bytes);

        node.start();
        log = node.killAndRestart();

        assertThat(countFrom(20)).isEqualTo(20);
        assertThat(keptFiles()).isEmpty();
    }

    private void losePowerAndRecoveryPoint(long rolledFrom) throws IOException {
        node.kill();
        node.trustsPageCache = false;
        Files.delete(path.resolve("recovery-point-offset-checkpoint"));
        new Marks(node.disk, node.partitionPath()).replace(Mark.ROLLED, rolledFrom);
        node.deleteInventory();
    }

    @Test
    void findsRecordsAfterDamageWithTheHighestIndexInterval() throws IOException {
        node.kill();
        node.config =
                node.config.with(node.config.segments().withIndexIntervalBytes(Integer.MAX_VALUE));
        Damage.MAGIC_BIT.apply(file(30, Kind.LOG));

        log = node.start();

        assertThat(log.isDamaged()).isTrue();
        assertThat(log.logEndOffset()).isEqualTo(40);
        assertThat(countFrom(35)).isEqualTo(5);
    }

    @Test
    void keepsLaterSegmentsWithoutRecoveryPoint() throws IOException {
        losePowerAndRecoveryPoint(Mark.NONE);
        Damage.MAGIC_BIT.apply(file(10, Kind.LOG));
        assertThat(node.start().logEndOffset()).isEqualTo(14);
        assertThat(keptFiles()).hasSize(3);
    }

    @Test
    void keepsNothingOfSpaceThatKafkaPreallocated() throws IOException {
        node.kill();
        try (var active = new RandomAccessFile(file(30, Kind.LOG).toFile(), "rw")) {
            active.setLength(1 << 30);
        }
        assertThat(node.start().logEndOffset()).isEqualTo(40);
        assertThat(keptFiles()).isEmpty();
    }

    @Test
    void keepsNothingOfTornWrite() throws IOException {
        log.appendAsLeader(batch().ofSize(1, 100), 0, AppendOrigin.CLIENT);
        node.kill();
        Files.write(file(40, Kind.LOG), Arrays.copyOf(Files.readAllBytes(file(40, Kind.LOG)), 90));
        assertThat(node.start().logEndOffset()).isEqualTo(40);
        assertThat(keptFiles()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ignoresImpossibleLogStartCheckpoint(boolean cleanly) throws IOException {
        stop(cleanly);
        Files.writeString(path.resolve("log-start-offset-checkpoint"), "0\n1\norders 0 95\n");
        log = node.start();
        consume(1);
    }

    @Test
    void shortenedSegmentBelowTheLogStartIsNotMarkedAsLost() throws IOException {
        log.highWatermark(40);
        log.deleteRecordsBefore(10);
        AllCheckpoints.of(node.directories).writeLogStarts();
        node.kill();
        Damage.CUT_BETWEEN_BATCHES.apply(file(0, Kind.LOG));

        log = node.start();

        assertThat(file(0, Kind.LOG)).hasSize(4L * BATCH_BYTES);
        assertThat(log.tiering().abortedTransactions(0, 40).transactions()).isEmpty();
    }

    /// Invalid bytes are still reported, because they may hide the start of an open transaction.
    @Test
    void tornSegmentBelowTheLogStartBlocksNoRead() throws IOException {
        log.highWatermark(40);
        log.deleteRecordsBefore(10);
        AllCheckpoints.of(node.directories).writeLogStarts();
        node.kill();
        Damage.CUT_WITHIN_BATCH.apply(file(0, Kind.LOG));

        log = node.start();

        assertThat(log.repair().committedReadsEnd()).isEqualTo(Long.MAX_VALUE);
        assertThat(log.tiering().abortedTransactions(10, 40).transactions()).isEmpty();
        log.maintenance().applyRetention();
        assertThat(log.isDamaged()).isFalse();
    }

    /// @param isRot whether the file keeps its modification time, as it does if the disk is faulty
    @ParameterizedTest
    @CsvSource({"true,12", "false,32"})
    void noticesWrongDigitInLogStartCheckpoint(boolean isRot, long expected) throws IOException {
        log.highWatermark(40);
        log.deleteRecordsBefore(12);
        AllCheckpoints.of(node.directories).writeLogStarts();
        node.kill();
        Path checkpoint = path.resolve("log-start-offset-checkpoint");
        Instant modified = Files.getLastModifiedTime(checkpoint).toInstant();

        Files.writeString(checkpoint, "0\n1\norders 0 32\n");
        Files.setLastModifiedTime(checkpoint, FileTime.from(modified.plusSeconds(isRot ? 0 : 1)));

        assertThat(node.start().logStartOffset()).isEqualTo(expected);
        assertThat(checkpoint).hasContent("0\n1\norders 0 " + expected);
    }

    @Test
    void zeroedTimeIndexDoesNotExpireSegment() throws IOException {
        node.kill();
        Files.write(file(0, Kind.TIME_INDEX), new byte[12]);
        log = node.start();
        log.highWatermark(40);
        assertThat(log.maintenance().applyRetention()).isZero();
    }

    @Test
    void rebuildsLostTransactionIndex() throws IOException {
        log.appendAsLeader(
                batch().producer(9, 0, 0).transactional().of("a"), 0, AppendOrigin.CLIENT);
        log.appendAsLeader(
                batch().producer(9, 0, -1).marker(false, 1), 0, AppendOrigin.COORDINATOR);
        log.roll();
        node.stop();
        Path index = file(40, Kind.TRANSACTION_INDEX);
        byte[] entries = Files.readAllBytes(index);
        Files.delete(index);
        node.start();
        assertThat(index).hasBinaryContent(entries);

        // The entry also outlives its marker.
        node.stop();
        Files.delete(file(40, Kind.LOG));
        node.start();
        assertThat(index).hasBinaryContent(entries);
    }

    @ParameterizedTest
    @CsvSource({"0,1", "1,0"})
    void givingUpAbortsUnlessTheEpochOfALaterCommitProvesTheOutcome(int markerEpoch, int aborts)
            throws IOException {
        log.roll();
        log.appendAsLeader(
                batch().at(NOW_MS).producer(9, 0, 0).transactional().ofSize(1, 100),
                0,
                AppendOrigin.CLIENT);
        appendAsProducer(7);
        appendAsProducer(8);
        log.appendAsLeader(
                batch().producer(9, markerEpoch, -1).marker(true, 1), 0, AppendOrigin.COORDINATOR);
        node.kill();
        byte[] bytes = Files.readAllBytes(file(40, Kind.LOG));
        Arrays.fill(bytes, BATCH_BYTES, 3 * BATCH_BYTES, (byte) 0);
        Files.write(file(40, Kind.LOG), bytes);
        log = node.start();
        log.highWatermark(44);

        var repair = log.repair().damaged().getFirst();
        assertThat(repair.inspect(() -> false)).isTrue();
        assertThat(log.repair().committedReadsEnd()).isEqualTo(40);
        try (var patch = repair.newPatch(repair.ranges().getFirst())) {
            patch.giveUpTo(43);
            assertThat(repair.install(List.of(patch), () -> false)).isTrue();
        }

        var slice = (LogSlice) log.read(40, 1 << 20, ReadBound.LAST_STABLE, true);
        slice.release();
        assertThat(slice.abortedTransactions()).hasSize(aborts);
    }

    private void appendAsProducer(long producerId) {
        log.appendAsLeader(
                batch().at(NOW_MS).producer(producerId, 0, 0).ofSize(1, 100),
                0,
                AppendOrigin.CLIENT);
    }

    @Test
    void rebuiltIndexOfFirstSegmentKeepsLaterProducers() throws IOException {
        appendAsProducer(7);
        node.stop();
        Files.delete(file(0, Kind.OFFSET_INDEX));

        assertThat(node.start().hasProducer(7)).isTrue();
    }

    @Test
    void snapshotKeepsProducersOfDamagedSegment() throws IOException {
        appendAsProducer(7);
        log.roll();
        appendAsProducer(8);
        node.stop();
        Damage.EMPTIED.apply(file(40, Kind.LOG));

        assertThat(node.start().producerCount()).isEqualTo(2);
    }

    @Test
    void noticesLostSegmentAfterShutdownWithPendingDeletions() throws IOException {
        log.highWatermark(40);
        log.deleteRecordsBefore(10);
        assertThat(log.maintenance().applyRetention()).isOne();
        node.stop();
        for (Kind kind : Kind.values()) {
            Files.deleteIfExists(file(20, kind));
        }

        log = node.start();

        assertThatThrownBy(() -> countFrom(20)).isInstanceOf(LogFailureException.class);
        assertThat(node.partitionPath()).isDirectoryNotContaining("glob:**/0*.deleted");
    }

    @Test
    void timestampLookupIgnoresDamageBeforeTheLogStart() throws IOException {
        log.highWatermark(40);
        log.deleteRecordsBefore(10);
        Damage.CUT_WITHIN_BATCH.apply(file(0, Kind.LOG));

        assertThat(log.offsetForTimestamp(NOW_MS))
                .extracting(found -> found.offset())
                .isEqualTo(10L);
    }

    /// The offsets that such a length leads past look like a gap that compaction has left.
    @Test
    void lengthThatEndsAtALaterBatchSkipsNoRecords() throws IOException {
        extendOverNextTwo(file(10, Kind.LOG), 4);

        assertOnlyDamagedRangeFails();
    }

    @Test
    void lengthThatEndsWithTheSegmentSkipsNoRecords() throws IOException {
        node.config = node.config.with(node.config.segments().withIndexIntervalBytes(1 << 20));
        log = node.restart();
        // With equal timestamps, the time index does not reveal the last batches either.
        for (int i = 0; i < 11; i++) {
            log.appendAsLeader(batch().at(NOW_MS).ofSize(1, 100), 0, AppendOrigin.CLIENT);
        }
        extendOverNextTwo(file(40, Kind.LOG), 7);

        assertThatThrownBy(() -> log.read(48, 1, ReadBound.LOG_END, true))
                .isInstanceOf(LogFailureException.class);
        assertThat(log.isDamaged()).isTrue();
        assertThat(countFrom(50)).isOne();
    }

    /// Changes the length of the batch at `index`, so that it includes the two following batches.
    private static void extendOverNextTwo(Path segment, int index) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        ByteBuffer.wrap(bytes)
                .putInt(
                        index * BATCH_BYTES + BatchLayout.LENGTH_AT,
                        3 * BATCH_BYTES - BatchLayout.PREFIX_BYTES);
        Files.write(segment, bytes);
    }
}
