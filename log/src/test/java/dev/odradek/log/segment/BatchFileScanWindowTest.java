package dev.odradek.log.segment;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.segment.BatchFileScan.SCAN_CHUNK_BYTES;
import static dev.odradek.log.segment.SimulatedSegments.UNINDEXED;
import static dev.odradek.log.segment.SimulatedSegments.emptied;
import static dev.odradek.log.segment.SimulatedSegments.legacy;
import static dev.odradek.wire.record.BatchLayout.ANY_MAGIC_BYTES;
import static dev.odradek.wire.record.BatchLayout.HEADER_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.BatchFileScan.End;
import dev.odradek.log.segment.BatchFileScan.Header;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Scans whose batches end at, or cross, the limits of a chunk or of the file.
@SuppressWarnings("NullAway.Init") // open() sets the fields
class BatchFileScanWindowTest {
    private static final int BYTES = batchAt(0).readableBytes();

    private final SimulatedSegments files = new SimulatedSegments();
    private Segment segment;
    private DiskFile file;
    private int sizeBytes;

    @BeforeEach
    void open() throws IOException {
        segment = files.create(0, UNINDEXED);
        file = files.disk.mount().open(segment.logFile(), Disk.Access.READ);
    }

    @AfterEach
    void close() throws IOException {
        file.close();
        files.close();
    }

    private static ByteBuf batchAt(long offset) {
        return batch().offset(offset).epoch(3).of("a");
    }

    private static ByteBuf corrupt(ByteBuf batch) {
        return batch.setByte(batch.writerIndex() - 2, 'x');
    }

    private static ByteBuf zeros(int bytes) {
        return Unpooled.buffer().writeZero(bytes);
    }

    private void write(ByteBuf... parts) throws IOException {
        ByteBuf content = Unpooled.wrappedBuffer(parts);
        sizeBytes = content.readableBytes();
        files.overwrite(segment.logFile(), 0, content);
    }

    private BatchFileScan scan(int chunkBytes) {
        return new BatchFileScan(segment, file, 0, sizeBytes, chunkBytes);
    }

    private List<Long> baseOffsets(int chunkBytes) throws IOException {
        var offsets = new ArrayList<Long>();
        try (var scan = scan(chunkBytes)) {
            while (scan.next()) {
                offsets.add(scan.batch().baseOffset());
            }
        }
        return offsets;
    }

    @ParameterizedTest
    @CsvSource({"0, COMPLETE", "1, CUT_OFF", "16, CUT_OFF", "17, MALFORMED"})
    void tailIsMalformedOnceItIncludesTheMagic(int tailBytes, End end) throws IOException {
        write(emptied(batchAt(0)), zeros(tailBytes));

        try (var scan = scan(4096)) {
            assertThat(scan.nextWhole()).isTrue();
            assertThat(scan.next()).isFalse();
            assertThat(scan.end()).isEqualTo(end);
        }
    }

    @Test
    void crossesOnlyGapsAfterValidBatchesAtEveryChunkSize() throws IOException {
        write(batchAt(0), batchAt(5), corrupt(batchAt(6)), corrupt(batchAt(7)), batchAt(20));

        for (int chunkBytes = HEADER_BYTES; chunkBytes <= sizeBytes; chunkBytes++) {
            assertThat(baseOffsets(chunkBytes)).containsExactly(0L, 5L, 6L, 7L);
        }
    }

    @Test
    void readsAChunkOnlyOnce() throws IOException {
        write(batchAt(0), batchAt(5), emptied(batchAt(6)));

        try (var scan = scan(sizeBytes)) {
            assertThat(scan.nextWhole()).isTrue();
            assertThat(scan.next()).isTrue();
            assertThat(scan.isContinued()).isTrue();
            assertThat(scan.nextWhole()).isTrue();
        }
        assertThat(files.takeReads()).isOne();

        try (var scan = scan(sizeBytes)) {
            assertThat(List.of(scan.next(), scan.next(), scan.next())).containsOnly(true);
            assertThat(scan.next()).isFalse();
            scan.verifyGapAtEnd();
            assertThat(scan.end()).isEqualTo(End.COMPLETE);
        }
        assertThat(files.takeReads()).isOne();
    }

    @Test
    void followingHeaderConfirmsALengthAtEveryChunkSize() throws IOException {
        write(batchAt(0), batchAt(1), batchAt(5), emptied(batchAt(6)));

        for (int chunkBytes = HEADER_BYTES; chunkBytes <= sizeBytes; chunkBytes++) {
            var continued = new ArrayList<Long>();
            try (var scan = scan(chunkBytes)) {
                while (scan.next()) {
                    if (scan.isContinued()) {
                        continued.add(scan.batch().baseOffset());
                    }
                }
            }
            assertThat(continued).containsExactly(0L, 5L);
        }
    }

    @Test
    void peeksAtAHeaderThatEndsWithTheRange() throws IOException {
        write(batchAt(0), batchAt(1).slice(0, ANY_MAGIC_BYTES));

        try (var scan = scan(4096)) {
            assertThat(scan.next()).isTrue();

            assertThat(scan.headerAt(BYTES)).isEqualTo(new Header(1, 3));
            assertThat(scan.headerAt(BYTES + 1)).isNull();
            assertThat(files.takeReads()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 6, true", "6, 9, false", "0, 5, false"})
    void resumesAtAFinalHeaderOnlyIfItsOffsetIsPlausible(
            long fromOffset, long untilOffset, boolean isFound) throws IOException {
        write(zeros(1), emptied(batchAt(5)));

        try (var scan = scan(4096)) {
            assertThat(scan.next()).isFalse();

            assertThat(scan.skipDamage(fromOffset, untilOffset)).isEqualTo(isFound);
            assertThat(scan.nextPosition()).isEqualTo(isFound ? 1 : 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void verifiesABatchLargerThanAChunk(boolean isLegacy, boolean isValid) throws IOException {
        String value = "v".repeat(SCAN_CHUNK_BYTES);
        ByteBuf large = isLegacy ? legacy(0, null, value) : batch().of(value);
        write(isValid ? large : corrupt(large));

        try (var scan = scan(4096)) {
            assertThat(scan.nextVerified()).isEqualTo(isValid);
        }
    }

    @Test
    void batchOfExactlyOneChunkIsLoadedWhole() throws IOException {
        int overheadBytes = batch().ofSize(1, 100_000).readableBytes() - 100_000;
        ByteBuf large = batch().ofSize(1, SCAN_CHUNK_BYTES - overheadBytes);
        write(large.duplicate());

        try (var scan = scan(4096)) {
            assertThat(scan.nextVerified()).isTrue();
            assertThat(scan.batch().slice().equals(large)).isTrue();
        }
    }

    @Test
    void shortenedFileIsDamageOnlyIfItIsASegment() throws IOException {
        write(batchAt(0));
        files.shorten(segment.logFile(), 10);

        try (var plain = new BatchFileScan(file, 0, sizeBytes, 4096)) {
            assertThatThrownBy(plain::next).isInstanceOf(EOFException.class);
        }
        assertThatThrownBy(() -> baseOffsets(4096))
                .isInstanceOf(DamagedSegmentException.class)
                .hasMessageContaining("ends at byte 10");
    }
}
