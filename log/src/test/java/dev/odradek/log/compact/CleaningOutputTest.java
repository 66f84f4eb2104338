package dev.odradek.log.compact;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.compact.SimulatedCleaner.CHUNK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import dev.odradek.sim.DiskCall;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The steps of a cleaning, and the segments that it writes.
class CleaningOutputTest {
    private static final int BATCH_BYTES = 256;

    private final SimulatedCleaner node = new SimulatedCleaner();
    private final FakeCleanableLog log;

    CleaningOutputTest() throws IOException {
        log = node.log("orders");
    }

    @AfterEach
    void close() {
        node.close();
    }

    /// Returns a batch of [#BATCH_BYTES] whose key and timestamp depend on `number`.
    private static ByteBuf numbered(int number) {
        return batch().at(number).pairs("%04d=%s".formatted(number, "v".repeat(182)));
    }

    private void appendChunks(int chunks) throws IOException {
        for (int i = 0; i < chunks * CHUNK_BYTES / BATCH_BYTES; i++) {
            log.append(numbered(i));
        }
        log.sealed();
    }

    private Cleaning cleaning() throws IOException {
        return new Cleaning(
                CleaningPlan.of(log, null, node.clock.wallMs()),
                SimulatedCleaner.limits(0, Double.MAX_VALUE),
                new KeyHash(1, 2));
    }

    private static String baseOffsets(List<Segment> segments) {
        return segments.stream()
                .map(segment -> Long.toString(segment.baseOffset()))
                .collect(Collectors.joining(" "));
    }

    private String groups(long endOffset) {
        return SegmentGroups.of(log.snapshot().sealedFrom(0), log.rules(), endOffset).stream()
                .map(CleaningOutputTest::baseOffsets)
                .collect(Collectors.joining(" | "));
    }

    @Test
    void stepReadsOneChunkAndBuffersLessThanOne() throws IOException {
        log.segmentConfig = log.segmentConfig.withIndexIntervalBytes(0);
        appendChunks(3);
        var index = log.directory.resolve(SegmentFiles.name(0, Kind.OFFSET_INDEX, Suffix.CLEANED));

        try (Cleaning cleaning = cleaning()) {
            CleaningStats stats = cleaning.stats();
            for (long before = 0; cleaning.step(); ) {
                long read = stats.scannedBytes() + stats.readBytes();
                assertThat(read - before).isIn(0L, (long) CHUNK_BYTES);
                assertThat(stats.writtenBytes()).isEqualTo(stats.readBytes());
                if (log.isBeingRewritten && stats.writtenBytes() > CHUNK_BYTES) {
                    assertThat(node.files.disk.peek(index)).isNotEmpty();
                }
                before = read;
            }
            assertThat(stats.writtenBytes()).isEqualTo(3 * CHUNK_BYTES);
        }
    }

    @Test
    void closingAfterAnyStepLeavesNoFileAndNoLease() throws IOException {
        appendChunks(2);
        List<String> before = log.batches();

        boolean hasMore = true;
        for (int steps = 0; hasMore; steps++) {
            try (Cleaning cleaning = cleaning()) {
                for (int i = 0; i < steps; i++) {
                    hasMore = cleaning.step();
                }
            }
            log.assertIdle();
            node.files.close();
        }

        assertThat(log.batches()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"768, 0", "767, 0 2", "512, 0 2", "511, 0 1 2", "255, 0 1 2"})
    void outputContinuesInAnotherSegmentAtItsSizeLimit(int outputBytesMax, String expected)
            throws IOException {
        node.cleaner.start(
                new CleanerLimits(true, 0, 1 << 20, 0.9, 0, Double.MAX_VALUE, 0, outputBytesMax));
        log.sealed(numbered(0), numbered(1), numbered(2), batch().of("keyless"));
        log.append(numbered(4));

        node.cleaner.cleanOne();

        List<Segment> cleaned = log.snapshot().sealedFrom(0);
        assertThat(baseOffsets(cleaned)).isEqualTo(expected);
        assertThat(cleaned)
                .allSatisfy(segment ->
                        assertThat(log.content(segment).getLong(0))
                                .isEqualTo(segment.baseOffset()));
        assertThat(log.batches()).hasSize(4);
    }

    @Test
    void outputIsAsOldAsItsLastSource() throws IOException {
        log.sealed(numbered(0)).sealed(numbered(1));
        log.segments.get(0).file().setLastModifiedMs(4_000);
        log.segments.get(1).file().setLastModifiedMs(5_000);

        node.cleaner.cleanOne();

        assertThat(log.segments.getFirst().lastModifiedMs()).isEqualTo(5_000);
    }

    /// Each segment has 512 bytes and one offset index entry, and one time index entry if it has
    /// timestamps.
    @ParameterizedTest
    @CsvSource({
        "1024, 99, true, 0 2 | 4",
        "1023, 99, true, 0 | 2 | 4",
        "9999, 24, true, 0 2 | 4",
        "9999, 23, true, 0 | 2 | 4",
        "9999, 16, false, 0 2 | 4",
        "9999, 15, false, 0 | 2 | 4"
    })
    void mergesSegmentsWhileTheirBatchesAndIndexesFit(
            int segmentBytes, int indexBytes, boolean hasTimestamps, String expected)
            throws IOException {
        log.segmentConfig = new SegmentConfig(segmentBytes, 1, 0, indexBytes, 0, false);
        for (int i = 0; i < 3; i++) {
            int number = hasTimestamps ? i : -1;
            log.sealed(numbered(number), numbered(number));
        }

        assertThat(groups(6)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"2147483648, 0 1", "2147483649, 0 | 1"})
    void mergesSegmentsWhileTheirOffsetsFitAnIndex(long endOffset, String expected)
            throws IOException {
        log.sealed(numbered(0)).sealed(numbered(1));

        assertThat(groups(endOffset)).isEqualTo(expected);
    }

    @Test
    void mergesAnEmptySegmentWhateverOffsetsItSpans() throws IOException {
        log.sealed(numbered(0)).sealed(numbered(1));
        log.segments.get(1).truncateTo(1, 0, 0);

        assertThat(groups(1L << 40)).isEqualTo("0 1");
    }

    @Test
    void writesSmallBatchesAChunkAtATime() throws IOException {
        appendChunks(2);
        node.cleaner.start(SimulatedCleaner.limits(0, Double.MAX_VALUE));
        var writes = new AtomicInteger();
        node.files.disk.onCall((call, path) -> {
            if (call == DiskCall.WRITE && path.toString().endsWith(".log.cleaned")) {
                writes.incrementAndGet();
            }
        });

        node.cleaner.cleanOne();

        assertThat(writes).hasValue(2);
    }
}
