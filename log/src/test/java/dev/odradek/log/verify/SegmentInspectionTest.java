package dev.odradek.log.verify;

import static dev.odradek.log.PartitionImage.BATCH_BYTES;
import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.bytes;
import static dev.odradek.log.PartitionImage.epochs;
import static dev.odradek.log.PartitionImage.path;
import static dev.odradek.log.PartitionImage.script;
import static dev.odradek.log.PartitionImage.withEpochs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.PartitionImage;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentDamage;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.verify.SegmentInspection.Indexes;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Inspects the segment at offset 10, which the next one follows at 20.
final class SegmentInspectionTest {
    private static final Path LOG = path("10.log");

    private final PartitionImage image;
    private Indexes indexes = Indexes.ALL;
    private LeaderEpochs checkpoint = LeaderEpochs.EMPTY;

    SegmentInspectionTest() throws IOException {
        image = new PartitionImage();
    }

    private SegmentDamage inspect() throws IOException {
        return inspect(image.content("10.log").length);
    }

    private SegmentDamage inspect(int expectedBytes) throws IOException {
        var extent = new SegmentExtent(DIRECTORY, 10, 20, expectedBytes, checkpoint);
        var inspection = new SegmentInspection(image.disk(), Disk.Access.READ, extent, indexes, 0);
        while (inspection.step(BATCH_BYTES)) {
            assertThat(image.sim.openFiles()).isEmpty();
        }
        return inspection.result();
    }

    /// Returns a range whose positions are given in batches.
    private static DamagedRange range(
            long fromOffset, long untilOffset, int from, int until, String problem) {
        return new DamagedRange(
                fromOffset, untilOffset, from * BATCH_BYTES, until * BATCH_BYTES, problem);
    }

    private static SegmentDamage only(DamagedRange... ranges) {
        return new SegmentDamage(List.of(ranges), Map.of(), null);
    }

    @Test
    void indexesOfAnActiveSegmentAreNotJudged() throws IOException {
        image.write("10.log", atOffsets("10 11"));
        assertThat(inspect().indexes()).containsOnlyKeys(Kind.TIME_INDEX);

        indexes = Indexes.NONE;
        assertThat(inspect()).isEqualTo(SegmentDamage.NONE);
    }

    @Test
    void indexesAreNotBlamedForDamagedBatches() throws IOException {
        image.segment(10, atOffsets("10 11! 12"));
        image.offsetIndex(10, "11@1");

        assertThat(inspect()).isEqualTo(only(range(11, 12, 1, 2, "wrong checksum")));
    }

    @Test
    void snapshotOfACompactedLogMayListARemovedTransaction() throws IOException {
        image.snapshot(10, script(7, "txn1"));
        image.segment(10, script(10, "abort1"));
        assertThat(inspect().indexes()).containsOnlyKeys(Kind.TRANSACTION_INDEX);

        indexes = Indexes.OF_COMPACTED_LOG;
        assertThat(inspect()).isEqualTo(SegmentDamage.NONE);
    }

    @Test
    void findsALostEndAfterOtherDamage() throws IOException {
        image.segment(10, atOffsets("10! 11"));
        image.offsetIndex(10, "12@2");

        assertThat(inspect().ranges())
                .containsExactly(
                        range(10, 11, 0, 1, "wrong checksum"),
                        range(12, 20, 2, 2, "the file ends before its last indexed batch"));
    }

    @Test
    void damageAtTheEndExplainsLaterIndexEntries() throws IOException {
        image.segment(10, atOffsets("10 11!"));
        image.offsetIndex(10, "11@1");

        assertThat(inspect()).isEqualTo(only(range(11, 20, 1, 2, "wrong checksum")));
    }

    @Test
    void missingBytesAreNamedAsTheCauseOfTheirOwnRange() throws IOException {
        image.segment(10, atOffsets("10! 11"));

        assertThat(inspect(3 * BATCH_BYTES))
                .isEqualTo(
                        only(
                                range(10, 11, 0, 1, "wrong checksum"),
                                range(12, 20, 2, 3, "the file is too short")));
    }

    @Test
    void missingFileIsOneRange() throws IOException {
        assertThat(inspect(BATCH_BYTES))
                .isEqualTo(only(range(10, 20, 0, 1, "the file is missing")));
    }

    /// A batch ends with the number of headers of its last record, which is zero.
    @Test
    void missingZerosAreReportedAlthoughAllBatchesAreValid() throws IOException {
        image.segment(10, atOffsets("10").writerIndex(BATCH_BYTES - 1));

        assertThat(inspect(BATCH_BYTES))
                .isEqualTo(SegmentDamage.NONE.suspected("the file is too short"));
    }

    @Test
    void transientErrorFailsTheStepAndClosesTheFile() throws IOException {
        image.segment(10, atOffsets("10"));
        image.sim.fail(DiskCall.READ, LOG::equals, 1, DiskError.NO_DESCRIPTORS);

        assertThatThrownBy(this::inspect).isInstanceOf(IOException.class);
        assertThat(image.sim.openFiles()).isEmpty();
    }

    @Test
    void batchMustEndBeforeTheNextSegment() throws IOException {
        image.segment(10, atOffsets("10 19"));
        assertThat(inspect()).isEqualTo(SegmentDamage.NONE);

        image.segment(10, atOffsets("10 20"));
        assertThat(inspect()).isEqualTo(only(range(11, 20, 1, 2, "wrong base offset 20")));
    }

    @Test
    void batchInTheValueOfADamagedRecordIsNotMistakenForTheNext() throws IOException {
        ByteBuf outer = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(outer, Codec.of(Compression.NONE))) {
            builder.baseOffset(10).append(1_000, (byte[]) null, bytes(atOffsets("10")));
            builder.finish();
        }
        int outerBytes = outer.readableBytes();
        image.segment(10, outer.setInt(BatchLayout.CRC_AT, 0), atOffsets("11"));

        assertThat(inspect())
                .isEqualTo(only(new DamagedRange(10, 11, 0, outerBytes, "wrong checksum")));
    }

    @Test
    void checkpointRevealsAWrongLeaderEpoch() throws IOException {
        image.segment(10, withEpochs(10, "1 7 1 2"));
        assertThat(inspect()).isEqualTo(SegmentDamage.NONE);

        checkpoint = epochs("1@0 2@13");
        assertThat(inspect()).isEqualTo(only(range(11, 12, 1, 2, "leader epoch 7 instead of 1")));
    }

    @Test
    void oldMessageHasNoLeaderEpochToBeWrong() throws IOException {
        image.segment(10, withEpochs(10, "1 old 1"));
        checkpoint = epochs("1@0");

        assertThat(inspect()).isEqualTo(SegmentDamage.NONE);
    }
}
