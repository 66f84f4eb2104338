package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.Batches;
import dev.odradek.log.ClosedSegment;
import dev.odradek.log.LogTiering;
import dev.odradek.log.LogTiering.Backlog;
import dev.odradek.log.NextCopy.NotYet;
import dev.odradek.log.NextCopy.Reason;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.sim.SimClock;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which segments a log offers for copying to remote storage, and with what content.
final class SegmentLeaseTest {
    private final TieredNode tiered = new TieredNode();

    private static NotYet notYet(Reason reason) {
        return new NotYet(reason, Long.MAX_VALUE);
    }

    private static List<String> values(ClosedSegment segment) throws IOException {
        var bytes = ByteBuffer.allocate(segment.sizeBytes());
        segment.records().read(bytes, 0);
        return Batches.values(Unpooled.wrappedBuffer(bytes.flip()));
    }

    @Test
    void leasesFlushedSegmentWhoseFilesMatchItsIndexes() throws IOException {
        tiered.appendSegments(1);
        tiered.append(batch().producer(8, 0, 0).transactional().of("aborted"));
        tiered.append(batch().producer(8, 0, -1).transactional().marker(false, 0));
        tiered.log().appendAsLeader(batch().at(5_000).of("last"), 4, AppendOrigin.CLIENT);
        tiered.log().highWatermark(13);
        tiered.log().roll();
        try (ClosedSegment segment = tiered.lease(11)) {
            assertThat(tiered.log().recoveryPoint()).isEqualTo(13);
            assertThat(
                            List.of(
                                    segment.startOffset(),
                                    segment.endOffset(),
                                    segment.maxTimestampMs()))
                    .containsExactly(10L, 12L, 5_000L);
            assertThat(values(segment)).containsExactly("aborted", "last");
            assertThat(segment.epochs())
                    .containsExactly(new EpochEntry(0, 10), new EpochEntry(4, 12));
            assertThat(segment.index(IndexType.LEADER_EPOCH))
                    .asString()
                    .isEqualTo("0\n2\n0 0\n4 12\n");
            assertThat(segment.transactionIndexEmpty()).isFalse();
            for (IndexType type : IndexType.values()) {
                if (type != IndexType.LEADER_EPOCH) {
                    Path file = Objects.requireNonNull(segment.indexPath(type));
                    assertThat(segment.index(type))
                            .isNotEmpty()
                            .isEqualTo(tiered.node.mount.read(file));
                }
            }
        }
        try (ClosedSegment segment = tiered.lease(0)) {
            assertThat(segment.index(IndexType.TRANSACTION)).isNull();
            assertThat(segment.indexPath(IndexType.TRANSACTION)).isNull();
        }
    }

    @Test
    void waitsForRollAndLastStableOffset() {
        var rolls = new AtomicInteger();
        tiered.log().listeners().onRoll(rolls::incrementAndGet);
        tiered.append(batch().producer(8, 0, 0).transactional().of("open"));
        assertThat(tiered.tiering().nextToCopy(0)).isEqualTo(notYet(Reason.ACTIVE_SEGMENT));
        tiered.log().roll();
        tiered.node.tasks.runDue();
        assertThat(rolls).hasValue(1);
        assertThat(tiered.tiering().nextToCopy(0)).isEqualTo(notYet(Reason.UNSTABLE));
        tiered.append(batch().producer(8, 0, -1).transactional().marker(true, 0));
        tiered.lease(0).close();
        tiered.configure(new TieringConfig(true, true, false, -1, -1, 0, -1));
        assertThat(tiered.tiering().nextToCopy(0)).isEqualTo(notYet(Reason.DISABLED));
    }

    @Test
    void reportsRollWhoseFlushFindsTheDiskFull() {
        var rolls = new AtomicInteger();
        tiered.log().listeners().onRoll(rolls::incrementAndGet);
        tiered.append(batch().of("first"));
        tiered.log().roll();
        tiered.node.disk.capacityBytes(0);

        tiered.node.tasks.runDue();

        assertThat(tiered.log().recoveryPoint()).as("the flush has failed").isZero();
        assertThat(rolls).hasValue(1);
    }

    @Test
    void eitherCopyLagMakesASegmentDue() {
        long nowMs = tiered.node.clock.wallMs();
        tiered.append(batch().at(nowMs).of("first"));
        tiered.log().roll();
        int batchBytes = (int) tiered.log().sizeBytes();
        tiered.configure(new TieringConfig(true, false, false, -1, -1, 1_000, batchBytes));
        assertThat(tiered.tiering().nextToCopy(0))
                .isEqualTo(new NotYet(Reason.COPY_LAG, nowMs + 1_000));
        tiered.append(batch().at(nowMs).of("later"));
        tiered.lease(0).close();

        tiered.log().roll();
        assertThat(tiered.tiering().nextToCopy(1)).isInstanceOf(NotYet.class);
        tiered.node.tasks.runForMs(1_000);
        tiered.lease(1).close();

        tiered.append(batch().at(nowMs + 86_400_000).of("from the future"));
        tiered.log().roll();
        tiered.lease(2).close();
        for (long never : List.of(-1L, Long.MAX_VALUE)) {
            tiered.configure(new TieringConfig(true, false, false, -1, -1, never, never));
            assertThat(tiered.tiering().nextToCopy(0)).isEqualTo(notYet(Reason.COPY_LAG));
        }
    }

    @Test
    void reportsSegmentWithoutLeaderEpoch() {
        tiered.log().appendAsFollower(batch().of("without an epoch"));
        tiered.log().highWatermark(1);
        tiered.log().roll();
        assertThat(tiered.tiering().nextToCopy(0)).isEqualTo(notYet(Reason.NO_LEADER_EPOCH));
    }

    /// Aiven issue 649.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rebuildsMissingOrCorruptSnapshot(boolean isMissing) throws IOException {
        tiered.append(batch().at(SimClock.WALL_START_MS).producer(8, 0, 0).of("only remote"));
        tiered.log().roll();
        tiered.tier(0);
        for (int i = 0; i < 2; i++) {
            tiered.append(batch().at(SimClock.WALL_START_MS).producer(9, 0, i).of("local"));
            tiered.log().roll();
        }
        Path snapshot = tiered.file(3, Kind.PRODUCER_SNAPSHOT);
        byte[] original = tiered.node.mount.read(snapshot);
        tiered.node.mount.delete(tiered.file(2, Kind.PRODUCER_SNAPSHOT));
        if (isMissing) {
            tiered.node.mount.delete(snapshot);
        } else {
            tiered.node.disk.flipBit(snapshot, 100);
        }
        try (ClosedSegment segment = tiered.lease(2)) {
            assertThat(segment.index(IndexType.PRODUCER_SNAPSHOT)).isEqualTo(original);
            assertThat(tiered.node.mount.read(snapshot)).isEqualTo(original);
        }
    }

    /// KAFKA-15388.
    @Test
    void copiesCoverTheGapsOfCompaction() throws IOException {
        tiered.log().appendAsFollower(batch().epoch(0).offset(2).of("left"));
        tiered.log().maintenance().skipTo(10);
        tiered.log().maintenance().skipTo(20);
        tiered.log().highWatermark(20);
        try (ClosedSegment first = tiered.lease(0);
                ClosedSegment empty = tiered.lease(10)) {
            assertThat(List.of(first.startOffset(), first.endOffset())).containsExactly(0L, 9L);
            assertThat(List.of(empty.startOffset(), empty.endOffset())).containsExactly(10L, 19L);
            assertThat(empty.sizeBytes()).isZero();
            assertThat(empty.epochs()).containsExactly(new EpochEntry(0, 10));
            assertThat(empty.index(IndexType.OFFSET)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"retention", "move", "topic deletion"})
    void leaseOutlivesItsFiles(String cause) throws IOException {
        tiered.appendSegments(2);
        try (ClosedSegment segment = tiered.lease(0)) {
            List<String> values = values(segment);
            byte[] index = segment.index(IndexType.OFFSET);
            switch (cause) {
                case "retention" -> tiered.tier(19);
                case "move" -> tiered.node.move(MovingNode.B);
                default -> tiered.node.directories.delete(MovingNode.ORDERS);
            }
            tiered.node.tasks.runForMs(10_000);
            assertThat(tiered.node.mount.exists(segment.recordsPath())).isFalse();
            assertThat(values(segment)).hasSize(10).isEqualTo(values);
            assertThat(segment.index(IndexType.OFFSET)).isEqualTo(index);
            assertThat(segment.isIntact()).isTrue();
        }
        assertThat(tiered.node.directories.offlineCount()).isZero();
    }

    @Test
    void reportsTruncationDuringTheLease() {
        tiered.appendSegments(1);
        try (ClosedSegment segment = tiered.lease(0)) {
            tiered.log().truncateTo(5);
            MovingNode.append(tiered.log(), 5, 1);
            assertThat(segment.isIntact()).isFalse();
            assertThatThrownBy(() -> segment.index(IndexType.LEADER_EPOCH))
                    .hasMessageContaining("truncated during the copy");
        }
        assertThat(tiered.log().failure()).isNull();
    }

    @Test
    void deletedLogLeasesNothingAndKeepsItsDirectoryOnline() {
        tiered.appendSegments(1);
        LogTiering tiering = tiered.tiering();
        tiered.node.directories.delete(MovingNode.ORDERS);
        assertThatThrownBy(() -> tiering.nextToCopy(0)).hasMessageContaining("the log is closed");
        assertThatThrownBy(() -> tiering.raiseLogStart(5))
                .hasMessageContaining("the log is closed");
        assertThat(tiered.node.directories.offlineCount()).isZero();
    }

    @Test
    void countsEachUncopiedSegmentOnce() {
        for (int i = 0; i < 3; i++) {
            tiered.append(batch().of("a", "b"));
            tiered.log().roll();
        }
        tiered.append(batch().of("a", "b"));
        long each = tiered.log().sizeBytes() / 4;
        assertThat(tiered.tiering().backlog()).isEqualTo(new Backlog(3, 3 * each));
        assertThat(tiered.tiering().bytesAfter(-1)).isEqualTo(4 * each);
        // The copy of another leader may end inside a local segment.
        tiered.tiering().tieredUpTo(2);
        assertThat(tiered.tiering().backlog()).isEqualTo(new Backlog(2, 2 * each));
        assertThat(tiered.tiering().bytesAfter(2)).isEqualTo(2 * each);
        tiered.tiering().tieredUpTo(7);
        assertThat(tiered.tiering().backlog()).isEqualTo(new Backlog(0, 0));
        assertThat(tiered.tiering().bytesAfter(7)).isZero();
    }
}
