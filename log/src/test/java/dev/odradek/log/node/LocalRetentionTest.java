package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.LogTiering;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.ReadBound;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.TimestampOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests retention, reads and offset lookups of a tiered log.
final class LocalRetentionTest {
    private final TieredNode tiered = new TieredNode();

    private LogRead read(long offset) {
        LogRead read = tiered.log().read(offset, 1, ReadBound.HIGH_WATERMARK, true);
        if (read instanceof LogSlice slice) {
            assertThat(slice.isEmpty()).isFalse();
            slice.release();
        }
        return read;
    }

    private void advanceMs(long ms) {
        tiered.node.tasks.runForMs(ms);
    }

    @Test
    void deletesOnlyCopiedSegmentsAndKeepsTheirEpochs() {
        tiered.appendSegments(3);
        tiered.tier(-1);
        assertThat(tiered.offsets()).containsExactly(0L, 0L, 30L);
        tiered.tier(18);
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 30L);
        tiered.tier(19);
        assertThat(tiered.offsets()).containsExactly(0L, 20L, 30L);
        assertThat(tiered.log().epochs().entries()).hasSize(3).startsWith(new EpochEntry(0, 0));
        assertThat(read(19)).isEqualTo(new LogRead.Remote(tiered.log().offsets()));
        assertThat(read(20)).isInstanceOf(LogSlice.class);
        tiered.log().deleteRecordsBefore(5);
        assertThat(read(4)).isEqualTo(new LogRead.OutOfRange(5, 30));
    }

    @Test
    void keepsCopiedSegmentsUntilLocalRetentionIsBreached() {
        tiered.configure(TieredNode.localRetention(60_000, -1));
        tiered.appendSegments(2);
        tiered.tier(19);
        assertThat(tiered.log().localStartOffset()).isZero();
        advanceMs(60_010);
        tiered.tier(19);
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 20L);
    }

    @Test
    void agesASegmentWithAFutureTimestampByItsLastWriteButDoesNotExpireIt() {
        tiered.configure(TieredNode.localRetention(60_000, -1));
        tiered.retention(60_000, -1);
        tiered.append(batch().at(Long.MAX_VALUE / 2).of("future"));

        tiered.tier(0);
        assertThat(tiered.offsets()).containsExactly(0L, 0L, 1L);

        advanceMs(60_010);
        tiered.tier(0);
        assertThat(tiered.offsets()).containsExactly(0L, 1L, 1L);
    }

    @Test
    void rollsOverdueActiveSegmentSoThatItCanBeCopied() {
        tiered.node.append(5);
        tiered.tier(-1);
        assertThat(tiered.log().activeSegmentBaseOffset()).isEqualTo(5);
        assertThat(tiered.offsets()).containsExactly(0L, 0L, 5L);
    }

    @Test
    void followerDeletesActiveSegmentThatItsLeaderHasCopied() {
        tiered.node.append(5);
        tiered.tier(99);
        assertThat(tiered.offsets()).containsExactly(0L, 5L, 5L);
    }

    @Test
    void recordsOfAnUncleanLeaderDoNotCountAsCopied() {
        tiered.appendSegments(2);
        LeaderEpochs before = tiered.log().epochs();
        tiered.log().truncateTo(15);
        MovingNode.append(tiered.log(), 10, 5);
        // The result of a search that started before the truncation.
        tiered.tiering().tieredUpTo(99, before);
        assertThat(tiered.tiering().lastTieredOffset()).isEqualTo(14);
        tiered.log().maintenance().applyRetention();
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 25L);
    }

    /// KAFKA-19952.
    @ParameterizedTest
    @CsvSource({"60000, -1", "-1, 0"})
    void expiredRecordsLeaveTheDiskDuringAStoreOutage(long retentionMs, long retentionBytes) {
        tiered.retention(retentionMs, retentionBytes);
        tiered.appendSegments(2);
        MovingNode.append(tiered.log(), 3, 1);
        advanceMs(61_000);
        tiered.tier(-1);
        assertThat(tiered.offsets()).containsExactly(23L, 23L, 23L);
        assertThat(tiered.log().sizeBytes()).isZero();
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(23L, 23L, 23L);
    }

    /// KAFKA-19952.
    @Test
    void fullDiskDoesNotPreventDeletion() throws IOException {
        tiered.appendSegments(3);
        tiered.log().maintenance().flush();
        tiered.node.disk.capacityBytes(0);
        tiered.lease(0).close();
        tiered.tier(9);
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 30L);
        tiered.retention(-1, 1);
        tiered.tier(9);
        assertThat(tiered.offsets()).containsExactly(20L, 20L, 30L);
        assertThat(tiered.log().segmentCount()).isEqualTo(2);
        assertThat(tiered.log().failure()).isNull();
    }

    @Test
    void oldLocalTimestampsDoNotExpireNewerRemoteRecords() {
        tiered.appendSegments(1);
        tiered.tier(9);
        tiered.retention(60_000, -1);
        tiered.append(batch().at(0).of("backfilled"));
        tiered.log().roll();
        tiered.tier(9);
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 11L);
        assertThat(tiered.tiering().raiseLogStart(10)).isTrue();
        tiered.tier(9);
        assertThat(tiered.offsets()).containsExactly(11L, 11L, 11L);
    }

    @Test
    void onlyFullRetentionAppliesOnceCopyingIsDisabled() {
        tiered.appendSegments(3);
        tiered.tier(9);
        tiered.configure(new TieringConfig(true, true, false, -1, 0, 0, -1));
        tiered.tier(19);
        assertThat(tiered.offsets()).containsExactly(0L, 10L, 30L);
        assertThat(read(0)).isInstanceOf(LogRead.Remote.class);
        tiered.retention(-1, 1);
        tiered.tier(19);
        assertThat(tiered.offsets()).containsExactly(20L, 20L, 30L);
    }

    /// KAFKA-16073.
    @Test
    void readDuringLocalDeletionIsNeverOutOfRange() {
        tiered.appendSegments(3);
        var seen = new ArrayList<Class<?>>();
        var reading = new AtomicBoolean();
        tiered.node.disk.onCall((_, _) -> {
            if (reading.compareAndSet(false, true)) {
                seen.add(read(15).getClass());
                reading.set(false);
            }
        });
        tiered.tier(29);
        assertThat(seen).containsOnly(LogSlice.class, LogRead.Remote.class);
    }

    /// KAFKA-16073.
    @Test
    void readWhoseSegmentIsDeletedBecomesRemote() {
        tiered.appendSegments(2);
        tiered.stop();
        tiered.start();
        var deleted = new AtomicBoolean();
        tiered.node.disk.onCall((_, _) -> {
            if (deleted.compareAndSet(false, true)) {
                tiered.tier(9);
            }
        });
        assertThat(read(5)).isInstanceOf(LogRead.Remote.class);
    }

    @Test
    void looksUpTheOffsetsOfBothTiers() {
        tiered.appendSegments(3);
        assertThat(find(OffsetForTime.EARLIEST_PENDING_UPLOAD)).isEqualTo("0 in epoch 0");
        tiered.tier(9);
        tiered.tiering().tieredUpTo(19);
        assertThat(find(OffsetForTime.EARLIEST)).isEqualTo("0 in epoch 0");
        assertThat(find(OffsetForTime.EARLIEST_LOCAL)).isEqualTo("10 in epoch 1");
        assertThat(find(OffsetForTime.LATEST_TIERED)).isEqualTo("19 in epoch 1");
        assertThat(find(OffsetForTime.EARLIEST_PENDING_UPLOAD)).isEqualTo("20 in epoch 2");
        tiered.cutPowerAndStart();
        assertThat(find(OffsetForTime.LATEST_TIERED)).isEqualTo("-1 in epoch -1");
        assertThat(find(OffsetForTime.EARLIEST_PENDING_UPLOAD)).isEqualTo("-1 in epoch -1");
    }

    private String find(long timestamp) {
        TimestampOffset found = Objects.requireNonNull(tiered.log().offsetForTimestamp(timestamp));
        return found.offset() + " in epoch " + found.leaderEpoch();
    }

    /// Redpanda issue 7819.
    @Test
    void findsLocalMarkerOfATransactionWithRemoteRecords() {
        tiered.append(batch().producer(8, 0, 0).transactional().of("aborted"));
        tiered.log().roll();
        tiered.append(batch().producer(8, 0, -1).transactional().marker(false, 0));
        tiered.log().roll();
        tiered.log().maintenance().flush();
        tiered.tier(0);
        tiered.cutPowerAndStart();
        assertThat(tiered.tiering().abortedTransactions(0, 1))
                .isEqualTo(
                        new LogTiering.LocalAborts(1, List.of(new AbortedTransaction(8, 0, 1, 2))));
    }
}
