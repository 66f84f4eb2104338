package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.SimulatedLog.BATCH_BYTES;
import static dev.odradek.log.SimulatedLog.batchAt;
import static dev.odradek.log.SimulatedLog.batches;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which offsets an append accepts, and how a log stores the gaps between them.
final class AppendOffsetsTest {
    private static final long BEYOND_ANY_SEGMENT = 3_000_000_000L;

    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final PartitionLog log = orders.log;

    private static ErrorCode errorOf(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected
                ? rejected.error()
                : ErrorCode.NONE;
    }

    @ParameterizedTest
    @CsvSource({"CLIENT, 2, NONE", "CLIENT, 3, POLICY_VIOLATION", "COORDINATOR, 3, NONE"})
    void clientsLeaveTheLastOffsetsToMarkers(AppendOrigin origin, int records, ErrorCode error) {
        log.truncateFullyAndStartAt(Long.MAX_VALUE - Append.MARKER_OFFSETS - 2);

        assertThat(errorOf(log.appendAsLeader(batch().ofSize(records, 1), 0, origin)))
                .isEqualTo(error);
    }

    @Test
    void leaderRejectsAnIncompleteBatch() {
        ByteBuf records = batches(0, 1).slice(0, 2 * BATCH_BYTES - 1);

        assertThat(errorOf(log.appendAsLeader(records, 0, AppendOrigin.CLIENT)))
                .isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(log.sizeBytes()).isZero();
    }

    @Test
    void followerIgnoresAnIncompleteLastBatch() {
        orders.append(batches(0, 1).slice(0, 2 * BATCH_BYTES - 1));

        assertThat(files.content("0.log")).hasSize(BATCH_BYTES);
    }

    @Test
    void followerRejectsAMalformedBatch() {
        ByteBuf records = batches(0, 1).setInt(BATCH_BYTES + BatchLayout.LENGTH_AT, -1);

        assertThat(errorOf(log.appendAsFollower(records))).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(log.sizeBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"2, OFFSET_OUT_OF_RANGE", "3, NONE", "9223372036854775806, CORRUPT_MESSAGE"})
    void followerAcceptsOnlyBatchesAfterItsEnd(long baseOffset, ErrorCode error) {
        orders.append(3);

        ByteBuf records = batch().of("a", "b").setLong(0, baseOffset);

        assertThat(errorOf(log.appendAsFollower(records))).isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource({"2, OFFSET_OUT_OF_RANGE", "3, NONE"})
    void followerAcceptsOnlyLegacyMessagesAfterItsEnd(long offset, ErrorCode error) {
        orders.append(3);

        assertThat(errorOf(log.appendAsFollower(LegacyMessages.plain(offset)))).isEqualTo(error);
    }

    @Test
    void raftLeaderKeepsTheOffsetsAndEpochsOfItsBatches() {
        log.appendAsLeader(batchAt(0, 4), 9, AppendOrigin.RAFT_LEADER);

        assertThat(log.logEndOffset()).isEqualTo(1);
        assertThat(log.latestEpoch()).isEqualTo(4);
    }

    @Test
    void marksTheNewestSegmentWithAGapDurably() {
        orders.append(batches(0, 1));
        assertThat(files.namesWith("sparse")).isEmpty();

        orders.append(batchAt(3));
        assertThat(files.namesWith("sparse")).containsExactly(".odradek-sparse-0");
        assertThat(files.syncsOf(() -> orders.append(batchAt(5)))).isEmpty();

        log.roll();
        orders.append(batchAt(7));
        assertThat(files.namesWith("sparse")).containsExactly(".odradek-sparse-6");
        assertThat(files.unsyncedNames()).isEmpty();
    }

    @Test
    void movesTheGapMarkOfAnEarlierProcess() throws IOException {
        orders.append(batchAt(3));
        orders.restart();

        orders.log.roll();
        orders.append(batchAt(7));

        assertThat(files.namesWith("sparse")).containsExactly(".odradek-sparse-4");
    }

    @Test
    void compactedLogNeedsNoGapMark() {
        orders.compact();

        orders.append(batchAt(3));

        assertThat(files.namesWith("sparse")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"5, 1", "2147483648, 1", "2147483649, 2147483649"})
    void gapGoesInsideTheNewSegmentIfItFits(long offset, long segmentBaseOffset) {
        log.reconfigure(log.config().with(SegmentConfig.DEFAULTS.withSegmentBytes(BATCH_BYTES)));

        orders.append(batchAt(0));
        orders.append(batchAt(offset));

        assertThat(log.activeSegmentBaseOffset()).isEqualTo(segmentBaseOffset);
    }

    private void failAppendAfterAnOversizedGap() {
        orders.append(1);
        orders.flushAndCheckpoint();
        files.before(
                DiskCall.WRITE, BEYOND_ANY_SEGMENT + ".log", () -> orders.disk.capacityBytes(0));
        assertThatThrownBy(() -> orders.append(batchAt(BEYOND_ANY_SEGMENT)))
                .isInstanceOf(LogFailureException.class);
        orders.disk.capacityBytes(Long.MAX_VALUE);
        orders.advanceMs(100);
        orders.runTasks();
    }

    @Test
    void replacesTheSegmentOfAFailedAppendAfterAnOversizedGap() {
        failAppendAfterAnOversizedGap();
        var rolls = new AtomicInteger();
        log.listeners().onRoll(rolls::incrementAndGet);

        orders.append(1);

        assertThat(files.names())
                .filteredOn(name -> name.endsWith(".log"))
                .containsExactly("0.log", "1.log");
        assertThat(files.unsyncedNames()).noneMatch(name -> name.endsWith(".log"));
        orders.runTasks();
        assertThat(rolls).hasValue(1);
    }

    @Test
    void producersAfterAReplacedSegmentSurviveARestart() throws IOException {
        failAppendAfterAnOversizedGap();
        orders.append(batch().offset(1).epoch(0).producer(7, 0, 0).of("a"));

        orders.restart();

        assertThat(orders.log.hasProducer(7)).isTrue();
        assertThat(files.names()).contains("1.snapshot", "2.snapshot");
    }

    @Test
    void skipsOnlyForward() {
        orders.append(2);

        log.maintenance().skipTo(2);
        assertThat(log.segmentCount()).isEqualTo(1);

        log.maintenance().skipTo(5);
        assertThat(log.logEndOffset()).isEqualTo(5);
        assertThat(files.names()).contains("5.log", "5.snapshot");
    }

    @Test
    void skipInANewLogKeepsItsStartOffsetAcrossARestart() throws IOException {
        orders.compact();
        log.maintenance().skipTo(5);

        orders.restart();

        assertThat(orders.log.offsets()).isEqualTo(new LogOffsets(0, 5, 5, 5));
    }

    @ParameterizedTest
    @CsvSource({"NO_SPACE, false", "NO_DESCRIPTORS, false", "INPUT_OUTPUT, true"})
    void rollNeedsNoSnapshotUnlessTheDiskIsBroken(DiskError error, boolean fails) {
        orders.append(1);
        files.fail(DiskCall.OPEN, "1.snapshot", error);

        assertThat(catchThrowable(log::roll) != null).isEqualTo(fails);
        assertThat(log.failure() != null).isEqualTo(fails);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedRollMustDeleteItsSegment(boolean cannotDelete) {
        orders.append(1);
        files.fail(DiskCall.OPEN, "1.log", DiskError.NO_SPACE);
        if (cannotDelete) {
            files.before(
                    DiskCall.OPEN,
                    "1.log",
                    () -> files.fail(DiskCall.DELETE, "1.log", DiskError.INPUT_OUTPUT));
        }

        assertThatThrownBy(log::roll).isInstanceOf(LogFailureException.class);

        assertThat(log.failure() != null).isEqualTo(cannotDelete);
    }

    @ParameterizedTest
    @CsvSource({"k, v, true", "other, v, false", "k, other, false"})
    void retryWithNewTimestampsMustHaveTheSameHeaders(String key, String value, boolean isRetry) {
        log.appendAsLeader(withHeader(1_000, "k", "v"), 0, AppendOrigin.CLIENT);

        AppendOutcome outcome =
                log.appendAsLeader(withHeader(2_000, key, value), 0, AppendOrigin.CLIENT);

        assertThat(outcome)
                .isInstanceOf(
                        isRetry ? AppendOutcome.Duplicate.class : AppendOutcome.Rejected.class);
    }

    private static ByteBuf withHeader(long timestampMs, String key, String value) {
        ByteBuf target = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(target, Codec.of(Compression.GZIP))) {
            builder.producer(7, (short) 0, 0).transactional(true);
            builder.append(
                    0,
                    timestampMs,
                    null,
                    new byte[1],
                    new EncodedHeaders().addBytes("first", null).add(key, value));
            builder.finish();
        }
        return target;
    }

    @ParameterizedTest
    @CsvSource({"true, 999, 999", "true, 1001, 1000", "false, 999, 1000"})
    void compactionLagLimitsTheRollTime(boolean isCompacted, long lagMaxMs, long rollMs) {
        LogConfig config =
                LogConfig.defaults()
                        .with(SegmentConfig.DEFAULTS.withSegmentMs(1_000))
                        .with(new CompactionConfig(isCompacted, 0, 0, lagMaxMs, 0.5));

        assertThat(config.segments().segmentMs()).isEqualTo(rollMs);
    }
}
