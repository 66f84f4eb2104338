package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.SimulatedLog.BATCH_BYTES;
import static dev.odradek.log.SimulatedLog.batchAt;
import static dev.odradek.log.SimulatedLog.batches;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which batches of other replicas may replace damaged ones.
final class PatchTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final List<Patch> patches = new ArrayList<>();

    private Patch patchFor(long... damagedOffsets) throws IOException {
        orders.flushAndCheckpoint();
        files.corrupt(damagedOffsets);
        return newPatch(damagedOffsets[0]);
    }

    private Patch newPatch(long offset) throws IOException {
        SegmentRepair repair = orders.locateDamage(offset);
        patches.add(repair.newPatch(repair.ranges().getFirst()));
        return patches.getLast();
    }

    private static Patch.@Nullable Misfit add(Patch patch, ByteBuf... batches) throws IOException {
        return patch.add(Unpooled.copiedBuffer(batches), patch.range().untilOffset());
    }

    private void install() throws IOException {
        assertThat(orders.log.repair().damaged().getFirst().install(patches, () -> false)).isTrue();
        patches.forEach(Patch::close);
    }

    private static Batches at(long offset) {
        return batch().offset(offset).epoch(0);
    }

    /// Returns a batch whose later records compaction has removed.
    private static ByteBuf compacted(long offset, long lastOffset) {
        ByteBuf target = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(target, Codec.of(Compression.NONE))) {
            builder.baseOffset(offset).leaderEpoch(0).append(1_000, null, new byte[1]);
            builder.lastOffset(lastOffset).finish();
        }
        return target;
    }

    @Test
    void collectsTheRangeFromSeveralReads() throws IOException {
        orders.appendSegments(6, 1);
        byte[] original = files.content("0.log");
        Patch patch = patchFor(2, 3);

        assertThat(add(patch, batches(2, 3).slice(0, BATCH_BYTES + 20))).isNull();
        assertThat(patch.needsMore()).isTrue();
        assertThat(add(patch, batches(3, 4))).isNull();
        assertThat(patch.needsMore()).isFalse();
        assertThat(patch.accept()).isTrue();
        install();

        assertThat(files.content("0.log")).isEqualTo(original);
        assertThat(files.names()).noneMatch(SegmentFiles::isPatch);
        assertThat(orders.checkpoints.isCleanerReset).isFalse();
    }

    static Stream<Named<ByteBuf>> invalidReads() {
        return Stream.of(
                named("nothing", Unpooled.EMPTY_BUFFER),
                named("an earlier batch", batchAt(1)),
                named("a batch across the start", at(1).of("a", "b")),
                named("a batch across the end", at(2).of("a", "b", "c")),
                named("a repeated batch", batches(2, 2)),
                named("overlapping batches", Unpooled.copiedBuffer(batchAt(2), at(2).of("a", "b"))),
                named("a wrong checksum", batchAt(2).setByte(BATCH_BYTES - 2, 0)),
                named(
                        "a malformed second batch",
                        batches(2, 3).setInt(BATCH_BYTES + BatchLayout.LENGTH_AT, -1)));
    }

    @ParameterizedTest
    @MethodSource("invalidReads")
    void rejectsBatchesThatDoNotFit(ByteBuf read) throws IOException {
        orders.appendSegments(6, 1);
        Patch patch = patchFor(2, 3);

        assertThat(add(patch, read))
                .isEqualTo(
                        new Patch.Misfit(
                                "has an invalid batch at offset " + patch.nextOffset(), false));
        assertThat(patch.needsMore()).isTrue();
    }

    @Test
    void firstBatchOfASegmentMayBeginBeforeIt() throws IOException {
        orders.appendSegments(2, 3, 1);
        Patch patch = patchFor(2);

        assertThat(add(patch, batchAt(1))).isNotNull();
        assertThat(add(patch, at(1).of("a", "b"))).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        // The size of the range is known.
        "2, 4, false, true",
        "2, 5, false, false",
        "2, 4, true, true",
        // The file may have been shortened.
        "5, 5, false, true",
        "5, 5, true, false"
    })
    void batchOfAnotherSizeNeedsARangeWhoseSizeIsLost(
            long offset, int valueBytes, boolean isCompacted, boolean isAccepted)
            throws IOException {
        if (isCompacted) {
            orders.compact();
        }
        orders.appendSegments(6, 1);
        Patch patch = patchFor(offset);

        add(patch, at(offset).ofSize(1, valueBytes));

        assertThat(patch.accept()).isEqualTo(isAccepted);
    }

    static Stream<Named<ByteBuf>> readsWithGaps() {
        return Stream.of(
                named("only a later batch", batchAt(6)),
                named("a gap at the start", batchAt(5)),
                named("a gap at the end", batches(4, 6)),
                named("a gap in a batch", compacted(4, 5)),
                named("a gap before a legacy message", LegacyMessages.plain(5)));
    }

    @ParameterizedTest
    @MethodSource("readsWithGaps")
    void rangeWhoseSizeIsLostNeedsEveryOffset(ByteBuf read) throws IOException {
        orders.appendSegments(6, 1);
        Patch patch = patchFor(4, 5);

        assertThat(add(patch, read)).isNull();

        assertThat(patch.needsMore()).isFalse();
        assertThat(patch.accept()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, true",
        "false, true, true",
        "true, false, true",
        "true, true, false"
    })
    void compressedLegacyMessageMayHideGapsOfAnEarlierCompaction(
            boolean isCompressed, boolean wasCleaned, boolean isAccepted) throws IOException {
        orders.checkpoints.wasCleaned = wasCleaned;
        orders.appendSegments(6, 1);
        Patch patch = patchFor(4, 5);

        add(
                patch,
                isCompressed
                        ? LegacyMessages.compressed(4, 5)
                        : Batches.join(LegacyMessages.plain(4), LegacyMessages.plain(5)));

        assertThat(patch.accept()).isEqualTo(isAccepted);
    }

    @Test
    void onlyAGapWithinABatchShowsThatAnotherReplicaWasCompacted() throws IOException {
        orders.appendSegments(6, 1);
        Patch patch = patchFor(2, 3);

        add(patch, batchAt(3), compacted(4, 5).setLong(BatchLayout.PRODUCER_ID_AT, 9));
        assertThat(orders.log.repair().hasCompactionHistory()).isFalse();

        patch.clear();
        add(patch, compacted(2, 3));
        assertThat(orders.log.repair().hasCompactionHistory()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "2, false"})
    void picksItsOwnBatchesFromALessCompactedReplica(int wrongHeaderBytes, boolean isAccepted)
            throws IOException {
        orders.compact();
        orders.append(batches(0, 2, 4, 5));
        orders.appendSegments(1);
        for (int i = 0; i < wrongHeaderBytes; i++) {
            files.corruptByte(2, BatchLayout.BASE_TIMESTAMP_AT + i);
        }
        Patch patch = patchFor(2);
        add(patch, batches(1, 2, 3));

        assertThat(patch.accept()).isEqualTo(isAccepted);

        assertThat(patch.acceptMix()).isTrue();
        install();
        assertThat(orders.content())
                .isEqualTo(isAccepted ? batches(0, 2, 4, 5, 6) : batches(0, 1, 2, 3, 4, 5, 6));
        assertThat(orders.checkpoints.isCleanerReset).isEqualTo(!isAccepted);
    }

    @ParameterizedTest
    @CsvSource({"4, true", "5, false"})
    void unrecognizedBatchWithAGapMustFillTheRange(int valueBytes, boolean isAccepted)
            throws IOException {
        orders.compact();
        orders.append(batches(0, 2, 3, 4));
        Patch patch = patchFor(2);

        add(patch, at(2).ofSize(1, valueBytes));

        assertThat(patch.accept()).isEqualTo(isAccepted);
    }

    @ParameterizedTest
    @CsvSource({
        "d !d d, true",
        "t1 c1 !d d, true",
        "t1 a1 !d d, true",
        "t1 !d c1, false",
        "t1 / d !d c1, false"
    })
    void mixesCompactedStatesOnlyOutsideTransactions(String script, boolean isAccepted)
            throws IOException {
        orders.compact();
        Patch patch = patchFor(new LogScript(orders).append(script).marked());

        assertThat(patch.acceptMix()).isEqualTo(isAccepted);

        add(patch, at(patch.nextOffset()).producer(5, 0, 0).transactional().of("t"));
        assertThat(patch.acceptMix()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2, false, true", "3, false, false", "3, true, true"})
    void givingUpExcusesOtherGapsOnlyInACompactedLog(
            long fetched, boolean isCompacted, boolean isAccepted) throws IOException {
        orders.checkpoints.wasCleaned = isCompacted;
        orders.appendSegments(7, 1);
        Patch patch = patchFor(2, 3, 4);

        patch.add(batchAt(fetched), 4);
        patch.giveUpTo(5);

        assertThat(patch.accept()).isEqualTo(isAccepted);
    }

    @Test
    void givenUpBytesAreKeptAndNeedNoCleaning() throws IOException {
        orders.compact();
        orders.appendSegments(4, 1);
        Patch patch = patchFor(2);
        byte[] damaged =
                Arrays.copyOfRange(files.content("0.log"), 2 * BATCH_BYTES, 3 * BATCH_BYTES);

        patch.giveUpTo(3);
        install();

        assertThat(orders.offsets()).containsExactly(0L, 1L, 3L, 4L);
        assertThat(files.namesWith(".damaged")).map(files::content).containsExactly(damaged);
        assertThat(orders.checkpoints.isCleanerReset).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4})
    void deletedRecordsNeedNoReplacement(long startOffset) throws IOException {
        orders.appendSegments(6, 1);
        orders.log.deleteRecordsBefore(startOffset);
        orders.log.checkpointStartOffset(_ -> {});
        Patch patch = patchFor(2, 3);

        assertThat(patch.nextOffset()).isEqualTo(startOffset);
        assertThat(add(patch, at(3).ofSize(1, 9))).isNull();
        orders.compact();
        assertThat(patch.accept()).as("in a compacted log").isEqualTo(startOffset == 4);
        orders.log.reconfigure(orders.log.config().with(CompactionConfig.DEFAULTS));
        assertThat(patch.accept()).isTrue();
    }

    @Test
    void clearDiscardsTheBatchesOfAnEarlierSource() throws IOException {
        orders.appendSegments(6, 1);
        Patch patch = patchFor(2, 3);
        add(patch, at(2).of("other"));

        patch.clear();
        add(patch, batches(2, 3));
        install();

        assertThat(orders.content()).isEqualTo(batches(0, 1, 2, 3, 4, 5, 6));
    }

    @Test
    void leavesTheLastPercentOfTheDiskToAppends() throws IOException {
        orders.appendSegments(6, 1);
        Patch patch = patchFor(2, 3);
        orders.disk.capacityBytes(100_000);
        SimVolume volume = orders.disk.volumeOf(SimulatedLog.DIRECTORY);
        volume.addForeignBytes(volume.freeBytes() - 1_000 - BATCH_BYTES);

        assertThat(add(patch, batchAt(2))).isNull();
        assertThatThrownBy(() -> add(patch, batchAt(3)))
                .hasMessage("the disk needs %d more free bytes", BATCH_BYTES);
        assertThatThrownBy(this::install).isInstanceOf(RepairException.class);
    }

    /// Appends one batch for each epoch, and loses those at offsets 2 to 4 with the epoch file.
    private Patch hideEpochs(int... epochs) throws IOException {
        for (int offset = 0; offset < epochs.length; offset++) {
            orders.append(batchAt(offset, epochs[offset]));
        }
        orders.appendSegments(1);
        orders.flushAndCheckpoint();
        for (long offset = 4; offset >= 2; offset--) {
            files.corruptByte(offset, BatchLayout.MAGIC_AT);
        }
        files.delete(EpochCheckpoint.FILE_NAME);
        orders.killAndRestart();
        return newPatch(2);
    }

    @Test
    void restoresTheEpochsThatTheDamageHasHidden() throws IOException {
        Patch patch = hideEpochs(0, 0, 0, 2, 4, 4, 5);
        assertThat(orders.log.epochs().entries()).hasSize(3);
        add(patch, batchAt(2, 3));
        patch.clear();

        assertThat(add(patch, batchAt(2, 0), batchAt(3, 2), batchAt(4, 4))).isNull();
        install();

        assertThat(orders.log.epochs().entries())
                .containsExactly(
                        new EpochEntry(0, 0),
                        new EpochEntry(2, 3),
                        new EpochEntry(4, 4),
                        new EpochEntry(5, 6));
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 1", "1, 5, 1", "3, 2, 3"})
    void rejectsEpochsThatTheDamageCannotHaveHidden(int first, int second, int expected)
            throws IOException {
        Patch patch = hideEpochs(1, 1, 1, 1, 1, 4, 4);

        assertThat(add(patch, batchAt(2, first), batchAt(3, second)))
                .isEqualTo(
                        new Patch.Misfit(
                                "has leader epoch %d instead of %d at offset 3"
                                        .formatted(second, expected),
                                true));
    }

    @Test
    void uncommittedRecordsVouchForNoHiddenEpoch() throws IOException {
        orders.append(3);
        orders.log.appendAsFollower(batchAt(3, 4));
        Patch patch = patchFor(2);

        assertThat(add(patch, batchAt(2, 4))).isNotNull();
    }

    @Test
    void epochZeroIsComparedToo() throws IOException {
        orders.append(4);

        assertThat(add(patchFor(2), batchAt(2, 1))).isNotNull();
    }
}
