package dev.odradek.log.compact;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.segment.Segment;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The failures that mark a log as uncleanable, and those that only abort a cleaning.
class CleanerFailuresTest {
    private final SimulatedCleaner node = new SimulatedCleaner();
    private final FakeCleanableLog log;

    enum Change {
        NONE,
        TRUNCATION,
        RETENTION
    }

    CleanerFailuresTest() throws IOException {
        log = node.log("orders");
    }

    @AfterEach
    void close() {
        node.close();
    }

    private List<String> reasons() {
        return node.uncleanable().stream().map(UncleanableLog::reason).toList();
    }

    /// The first read of a segment builds the offset map, and the second copies it.
    @ParameterizedTest
    @CsvSource({
        "1, NONE",
        "1, TRUNCATION",
        "1, RETENTION",
        "2, NONE",
        "2, TRUNCATION",
        "2, RETENTION"
    })
    void readErrorCountsOnlyIfTheSegmentIsStillInTheLog(int failedRead, Change change)
            throws IOException {
        log.segmentConfig = log.segmentConfig.withSegmentBytes(1);
        log.sealed(batch().pairs("a=1")).sealed(batch().pairs("b=1"));
        Segment second = log.segments.get(1);
        Path file = second.logFile();
        var reads = new AtomicInteger();
        node.files.disk.fail(DiskCall.READ, file::equals, failedRead, DiskError.INPUT_OUTPUT);
        node.files.disk.onCall((call, path) -> {
            if (call == DiskCall.READ
                    && path.equals(file)
                    && reads.incrementAndGet() == failedRead) {
                switch (change) {
                    case NONE -> {}
                    case TRUNCATION -> log.truncations++;
                    case RETENTION -> second.retire();
                }
            }
        });

        node.cleaner.cleanOne();

        assertThat(reasons())
                .isEqualTo(
                        change == Change.NONE
                                ? List.of("java.io.IOException: Input/output error")
                                : List.of());
        assertThat(log.suspected).isEmpty();
    }

    @Test
    void rejectedOutputIsDeletedAndTheLogIsCleanedAgain() throws IOException {
        log.sealed(batch().pairs("a=1"), batch().pairs("a=2"));
        log.onReplace = () -> log.truncations = 1;

        node.cleaner.cleanOne();

        log.assertIdle();
        assertThat(log.batches()).hasSize(2);
        assertThat(node.cleaner.cleanOne()).isTrue();
        assertThat(log.batches()).containsExactly("1 [a=2]");
    }

    @ParameterizedTest
    @CsvSource({"0", "1"})
    void corruptSegmentIsReportedForInspection(long checkpoint) throws IOException {
        log.sealed(batch().pairs("a=1"), batch().pairs("a=2"));
        Segment first = log.segments.getFirst();
        node.files.overwrite(first.logFile(), BatchLayout.MAGIC_AT, Unpooled.buffer().writeByte(9));
        node.checkpoint(log, checkpoint);

        node.cleaner.cleanOne();

        assertThat(log.suspected).containsExactly(first);
        assertThat(reasons()).singleElement().asString().endsWith("at byte 0 (MALFORMED)");
    }

    @Test
    void batchThatRepeatsAnOffsetIsNotCleaned() throws IOException {
        ByteBuf repeated = batch().pairs("a=1", "a=2");
        int secondRecordAt = batch().pairs("a=1").readableBytes();
        // The length, the attributes and the timestamp delta precede the offset delta.
        repeated.setByte(secondRecordAt + 3, 0);
        var crc = new CRC32C();
        crc.update(repeated.duplicate().skipBytes(BatchLayout.ATTRIBUTES_AT).nioBuffer());
        log.sealed(repeated.setInt(BatchLayout.CRC_AT, (int) crc.getValue()));

        node.cleaner.cleanOne();

        assertThat(reasons())
                .singleElement()
                .asString()
                .startsWith(log.segments.getFirst().logFile() + " has an unreadable batch")
                .contains("invalid offset 0 after offset 0");
    }

    @Test
    void failureToPlanOneLogDoesNotAffectTheOthers() throws IOException {
        log.onSnapshot =
                () -> {
                    throw new IllegalStateException("broken");
                };
        FakeCleanableLog other = node.log("other").sealed(batch().pairs("a=1"));

        node.cleaner.cleanOne();

        assertThat(reasons()).containsExactly("java.lang.IllegalStateException: broken");
        assertThat(node.checkpoint(other)).isEqualTo(1);
    }

    @Test
    void retriesWithExponentialBackoffUntilACleaningSucceeds() throws IOException {
        log.sealed(batch().pairs("a=1"));
        node.failsCheckpoints = true;

        for (int failures = 1; failures <= 3; failures++) {
            assertThat(node.cleaner.cleanOne()).isFalse();
            node.tasks.runForMs((30_000L << failures) - 1);
            assertThat(node.cleaner.cleanOne()).isFalse();
            assertThat(node.uncleanable())
                    .extracting(UncleanableLog::failures)
                    .containsExactly(failures);
            node.tasks.runForMs(1);
        }
        node.failsCheckpoints = false;

        assertThat(node.cleaner.cleanOne()).isTrue();
        assertThat(node.uncleanable()).isEmpty();
    }

    @Test
    void logIsCleanedAgainAfterItsUnusedOutputCouldNotBeDeleted() throws IOException {
        log.sealed(batch().pairs("a=1"), batch().pairs("a=2"));
        log.onReplace =
                () -> {
                    log.onReplace = () -> {};
                    log.truncations++;
                    node.files.disk.fail(DiskCall.DELETE, _ -> true, 1, DiskError.INPUT_OUTPUT);
                };
        node.cleaner.cleanOne();

        assertThat(node.cleaner.cleanOne()).isTrue();

        assertThat(log.batches()).containsExactly("1 [a=2]");
    }
}
