package dev.odradek.log.verify;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.PartitionImage.BATCH_BYTES;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.oldMessage;
import static dev.odradek.log.PartitionImage.path;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.PartitionImage;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentDamage;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.verify.SegmentInspection.Indexes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares offset and time indexes with a segment that has offsets 100 to 105.
final class IndexAuditsTest {
    private final PartitionImage image = new PartitionImage();

    IndexAuditsTest() throws IOException {
        ByteBuf batches = Unpooled.buffer();
        long offset = 100;
        for (long timestamp : List.of(10L, 30L, 20L, 20L, 40L, 40L)) {
            batches.writeBytes(batch().offset(offset++).at(timestamp).of("v"));
        }
        image.write("100.log", batches);
        image.timeIndex(100, "40@104");
    }

    private SegmentDamage inspect(long endOffset) throws IOException {
        var extent =
                SegmentExtent.of(path("100.log"), 100, endOffset, image.content("100.log").length);
        var inspection =
                new SegmentInspection(image.disk(), Disk.Access.READ, extent, Indexes.ALL, 0);
        assertThat(inspection.step(Integer.MAX_VALUE)).isFalse();
        return inspection.result();
    }

    private static SegmentDamage indexDamage(Kind kind, @Nullable String problem) {
        return new SegmentDamage(
                List.of(), problem == null ? Map.of() : Map.of(kind, problem), null);
    }

    @ParameterizedTest
    @CsvSource({
        "'',",
        "101@1 103@3 105@5,",
        "100@0 102@2,",
        "105@2,",
        "101@2,             has an entry that matches no batch",
        "101@1 104@5,       has an entry that matches no batch",
        "102@1.5,           has an entry that matches no batch",
        "103@1 103@3,       has entries that are out of order",
        "104@1 103@3,       has entries that are out of order",
        "106@5,             has entries beyond the last batch",
        "105@6,             has entries beyond the last batch"
    })
    void offsetIndexMustPointToBatchesInOrder(String entries, @Nullable String problem)
            throws IOException {
        image.offsetIndex(100, entries);

        assertThat(inspect(106)).isEqualTo(indexDamage(Kind.OFFSET_INDEX, problem));
    }

    /// Old releases of Kafka indexed a compressed message by its first offset.
    @Test
    void entryMayPrecedeTheOffsetOfAnOldMessage() throws IOException {
        image.write("100.log", atOffsets("100"), oldMessage(105));
        image.offsetIndex(100, "101@1");
        image.timeIndex(100, "1000@100");

        assertThat(inspect(106)).isEqualTo(SegmentDamage.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "10@100 30@101 40@104,",
        "30@103 40@105,",
        "30@101 40@101,",
        "40@100,",
        "29@102 40@104,        has an entry that skips later timestamps",
        "30@105,               has an entry that skips later timestamps",
        "30@101 30@102 40@104, has entries that are out of order",
        "30@102 35@101 40@104, has entries that are out of order",
        "10@99 40@104,         has entries that are out of order",
        "40@106,               has entries beyond the last batch",
        "'',                   does not end with the largest timestamp",
        "30@101,               does not end with the largest timestamp",
        "41@104,               does not end with the largest timestamp"
    })
    void timeIndexMustLeadToEveryTimestamp(String entries, @Nullable String problem)
            throws IOException {
        image.timeIndex(100, entries);

        assertThat(inspect(106)).isEqualTo(indexDamage(Kind.TIME_INDEX, problem));
    }

    @Test
    void segmentWithoutTimestampsNeedsNoTimeIndex() throws IOException {
        image.write("100.log", batch().offset(100).at(-1).of("v"));
        image.delete("100.timeindex");

        assertThat(inspect(101)).isEqualTo(SegmentDamage.NONE);
    }

    /// The next segment begins at 110, so compaction could also explain the missing offsets.
    @ParameterizedTest
    @CsvSource({
        "105@5,       40@105,        false",
        "106@6,       40@104,        true",
        "109@6,       40@104,        true",
        "110@6,       40@104,        false",
        "105@6 107@7, 40@104,        true",
        "'',          50@106,        true",
        "'',          50@109,        true",
        "'',          50@110,        false",
        "'',          50@106 60@110, false"
    })
    void lastIndexEntryRevealsThatTheFileWasShortened(
            String offsets, String times, boolean isShortened) throws IOException {
        image.offsetIndex(100, offsets);
        image.timeIndex(100, times);
        int end = 6 * BATCH_BYTES;
        var lost =
                new DamagedRange(106, 110, end, end, "the file ends before its last indexed batch");

        assertThat(inspect(110).ranges()).isEqualTo(isShortened ? List.of(lost) : List.of());
    }

    @Test
    void reportsEachDamagedIndex() throws IOException {
        image.offsetIndex(100, "101@2");
        image.timeIndex(100, "");
        image.abortIndex(100, "1:100-103/104");

        assertThat(inspect(106).indexes())
                .containsOnlyKeys(Kind.OFFSET_INDEX, Kind.TIME_INDEX, Kind.TRANSACTION_INDEX);
    }
}
