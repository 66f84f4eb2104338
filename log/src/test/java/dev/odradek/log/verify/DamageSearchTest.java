package dev.odradek.log.verify;

import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.path;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.PartitionImage;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks how far a [BatchInspection] searches, and which batches it verifies.
final class DamageSearchTest {
    private static final Path LOG = path("0.log");

    private final PartitionImage image;
    private final List<Long> intact = new ArrayList<>();
    private boolean trustsHeaders;

    DamageSearchTest() throws IOException {
        image = new PartitionImage();
    }

    private BatchInspection inspection(long baseOffset) throws IOException {
        long sizeBytes = image.disk().sizeBytes(LOG);
        return new BatchInspection(
                SegmentExtent.of(LOG, baseOffset, SegmentExtent.UNKNOWN_END, sizeBytes),
                new BatchVisitor() {
                    @Override
                    public void onBatch(RecordBatchView batch, int position) {
                        intact.add(batch.baseOffset());
                    }

                    @Override
                    public boolean trusts(RecordBatchView header, int position) {
                        return trustsHeaders;
                    }
                });
    }

    private List<DamagedRange> finish(long baseOffset) throws IOException {
        BatchInspection inspection = inspection(baseOffset);
        try (DiskFile file = image.disk().open(LOG, Disk.Access.READ)) {
            inspection.finish(file, BatchFileScan.SCAN_CHUNK_BYTES);
        }
        return inspection.ranges();
    }

    @ParameterizedTest
    @CsvSource({
        "false, 0 1! 2,    '[0, 2]'",
        "true,  0 1! 2,    '[0, 1, 2]'",
        "true,  0 1! 3,    '[0, 3]'",
        "true,  0 1 2!,    '[0, 1]'",
        "true,  0 0 1! 2,  '[0, 2]'"
    })
    void checksumIsSkippedOnlyForATrustedBatchBetweenFittingNeighbors(
            boolean trusts, String offsets, String expected) throws IOException {
        image.write("0.log", atOffsets(offsets));
        trustsHeaders = trusts;

        finish(0);

        assertThat(intact).hasToString(expected);
    }

    @Test
    void onlyAStepwiseInspectionSearchesBeyondLongDamage() throws IOException {
        var zeros = Unpooled.wrappedBuffer(new byte[BatchFileScan.DAMAGE_BYTES_MAX + (1 << 20)]);
        image.write("0.log", atOffsets("0"), zeros, atOffsets("5"));

        assertThat(finish(0))
                .extracting(DamagedRange::offsets)
                .containsExactly("offsets from 1 on");

        BatchInspection stepwise = inspection(0);
        try (DiskFile file = image.disk().open(LOG, Disk.Access.READ)) {
            assertThat(stepwise.step(file, Integer.MAX_VALUE)).isFalse();
        }
        assertThat(stepwise.ranges())
                .extracting(DamagedRange::offsets)
                .containsExactly("offsets 1 to 4");
    }

    @Test
    void batchThatContinuesToTheHighestOffsetIsAFailedAppend() throws IOException {
        long max = Long.MAX_VALUE;
        image.write("0.log", atOffsets(Long.toString(max)));

        assertThat(finish(max))
                .extracting(DamagedRange::problem)
                .containsExactly(DamagedRange.EXHAUSTED_OFFSETS);
        assertThat(finish(max - 1))
                .extracting(DamagedRange::problem)
                .containsExactly("wrong base offset " + max);
    }

    @Test
    void lastSegmentEndsWhereItsIndexesRunOutOfOffsets() throws IOException {
        image.write("0.log", atOffsets("0 2147483647 2147483648"));

        assertThat(finish(0))
                .extracting(DamagedRange::problem)
                .containsExactly("wrong base offset 2147483648");
    }
}
