package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.bytes;
import static dev.odradek.log.PartitionImage.path;
import static dev.odradek.log.PartitionImage.words;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Recovers directories that have both the cleaner's merged segment 0 and a segment that it has
/// replaced.
final class SegmentOverlapTest {
    private final RecoveryFixture log;

    SegmentOverlapTest() throws IOException {
        log = new RecoveryFixture();
        log.segment(0, atOffsets("0 1 2 3"));
        log.segment(2, atOffsets("2 3"));
        log.segment(4, atOffsets("4"));
    }

    private long replacedUntil() throws IOException {
        long offset =
                SegmentOverlap.replacedUntil(
                        log.disk(), DIRECTORY, 0, new TreeSet<>(List.of(2L, 4L)));
        assertThat(log.sim.openFiles()).isEmpty();
        return offset;
    }

    /// Returns a batch with the offsets 2 and 3, of which the first `records` remain.
    private static ByteBuf cleaned(int records, String value, boolean hasDeleteHorizon) {
        ByteBuf target = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(target, Codec.of(Compression.NONE))) {
            builder.baseOffset(2).lastOffset(3);
            if (hasDeleteHorizon) {
                builder.deleteHorizonMs(5_000);
            }
            for (int i = 0; i < records; i++) {
                builder.append(1_000, (byte[]) null, value.getBytes(StandardCharsets.UTF_8));
            }
            builder.finish();
        }
        return target;
    }

    @ParameterizedTest
    @CsvSource({"2, v, false, 4", "1, v, false, 4", "2, v, true, 4", "2, other, false, 2"})
    void singleOverlappingBatchMustComeFromTheLaterSegment(
            int records, String value, boolean hasDeleteHorizon, long expected) throws IOException {
        log.write("0.log", atOffsets("0"), cleaned(records, value, hasDeleteHorizon));
        log.timeIndex(0, "1000@3");
        log.segment(2, cleaned(2, "v", false));

        assertThat(replacedUntil()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "0 3,    '',  1000@3, 2 3, 4",
        "0 3,    3@1, '',     2 3, 4",
        "0 2,    2@1, '',     2 3, 3",
        "0 3,    '',  1000@0, 2 3, 2",
        "0 3,    '',  1000@3, 2,   4",
        "0 2,    '',  1000@2, 3,   2",
        "0 5,    '',  1000@5, 2 3, 2",
        "0 2 3,  '',  '',     2 3, 4",
        "0! 2 3, '',  '',     2 3, 2"
    })
    void singleOverlappingBatchNeedsTheIndexesAndTheLaterSegmentsToAgree(
            String merged, String offsets, String times, String replaced, long expected)
            throws IOException {
        log.write("0.log", atOffsets(merged));
        log.offsetIndex(0, offsets);
        log.timeIndex(0, times);
        log.segment(2, atOffsets(replaced));

        assertThat(replacedUntil()).isEqualTo(expected);
    }

    @Test
    void readErrorIsNoEvidence() throws IOException {
        log.write("0.log", atOffsets("0 3"));
        log.offsetIndex(0, "3@1");

        log.failEachRead(this::replacedUntil);
        log.failEachRead(() -> SegmentOverlap.positionOf(log.disk(), path("0.log"), 0, 9));
    }

    @ParameterizedTest
    @CsvSource({
        "3@1, false, PAGE_CACHE, true",
        "1@1, false, CLEAN_STOP, false",
        "1@1, true,  CLEAN_STOP, true",
        "1@1, true,  PAGE_CACHE, false",
        "1@9, false, PAGE_CACHE, true"
    })
    void unindexedOverlapIsSearchedOnlyWithInvalidIndexesOrAfterAPossibleCopy(
            String index, boolean isCompacted, Trust trust, boolean isSetAside) throws IOException {
        log.offsetIndex(0, index);
        log.isCompacted = isCompacted;
        log.trust = trust;

        log.recover();

        assertThat(log.names(".damaged")).isEqualTo(words(isSetAside ? "2.log.damaged" : ""));
    }

    @Test
    void replacedSegmentIsSetAsideDurablyAfterAnAnnouncement() throws IOException {
        log.isCompacted = true;

        assertThat(log.recover().segments())
                .extracting(Segment::baseOffset)
                .containsExactly(0L, 4L);

        assertThat(log.names("")).filteredOn(name -> name.startsWith("2.")).hasSize(1);
        assertThat(log.repairs).isOne();
        assertThat(log.unsynced()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2 3 4 5, 6, 4 5", "4 5, 6, 4 5", "2 3 4 5, 4, 4"})
    void recordsBeyondTheMergedSegmentStayInTheLog(String replaced, long next, String expected)
            throws IOException {
        log.isCompacted = true;
        log.write("0.log", atOffsets("2 3"));
        log.segment(2, atOffsets(replaced));
        log.delete("4.log 4.index 4.timeindex");
        log.segment(next, atOffsets(Long.toString(next)));

        assertThat(log.recover().logEndOffset()).isEqualTo(next + 1);

        assertThat(log.content("4.log")).isEqualTo(bytes(atOffsets(expected)));
    }
}
