package dev.odradek.log.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.PartitionImage;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.log.segment.SegmentRecovery;
import dev.odradek.log.segment.SegmentSummary;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A partition directory and the parameters of its recovery. By default, the log was shut down
/// cleanly, can be repaired, and has had leader epoch 1 since offset 0.
final class RecoveryFixture extends PartitionImage {
    Trust trust = Trust.CLEAN_STOP;
    long recoveryPoint;
    LogStart start = LogStart.FIRST_SEGMENT;
    boolean isCompacted;
    SegmentConfig config = SegmentConfig.DEFAULTS;
    RecoveryCheck check = RecoveryCheck.REPAIRABLE;
    @Nullable LogSummary summary;

    /// The number of times that recovery has announced a change of files.
    int repairs;

    // No crash replaces the mount of this fixture.
    final HandleCache handles = new HandleCache(disk(), 1_000);

    RecoveryFixture() throws IOException {
        checkpoint("1@0");
    }

    /// @param entries see [#epochs]
    void checkpoint(String entries) throws IOException {
        write(EpochCheckpoint.FILE_NAME, EpochCheckpoint.encode(epochs(entries).entries()));
    }

    void mark(Mark mark, long offset) throws IOException {
        new Marks(disk(), DIRECTORY).set(mark, offset);
    }

    /// Lists the existing segments at these base offsets as flushed, except for the last.
    void inventory(long... baseOffsets) throws IOException {
        SegmentInventory.of(open(baseOffsets), Long.MAX_VALUE).writeOrDelete(disk(), DIRECTORY);
    }

    /// Opens segments whose indexes are valid, without a recovery.
    List<Segment> open(long... baseOffsets) throws IOException {
        var segments = new ArrayList<Segment>();
        for (long baseOffset : baseOffsets) {
            segments.add(request().newSegment(baseOffset));
            SegmentRecovery.open(segments.getLast());
        }
        handles.close();
        return segments;
    }

    RecoveryRequest request() {
        return new RecoveryRequest(
                handles,
                DIRECTORY,
                config,
                ProducerSettings.defaults(),
                start,
                recoveryPoint,
                trust,
                false,
                isCompacted,
                1_000,
                () -> 0,
                () -> repairs++);
    }

    /// Recovers the log. Checks that no file stays leased, and that no deleted one stays open.
    RecoveredLog recover() throws IOException {
        try {
            RecoveredLog log = LogRecovery.open(request(), summary, check);
            assertThat(sim.openFiles()).allMatch(file -> sim.peek(file) != null, "exists");
            return log;
        } finally {
            handles.close();
            assertThat(sim.openFiles()).isEmpty();
        }
    }

    /// Records the current state of the log as that of the last clean shutdown.
    LogSummary summarize() throws IOException {
        RecoveredLog log = recover();
        var segments = new ArrayList<SegmentSummary>();
        for (Segment segment : log.segments()) {
            segments.add(SegmentRecovery.summarize(segment));
        }
        repairs = 0;
        summary =
                new LogSummary(
                        new TopicPartition("orders", 0),
                        new Uuid(1, 2),
                        disk().stamp(DIRECTORY),
                        log.logStartOffset(),
                        log.logEndOffset(),
                        log.epochs(),
                        log.producers().summary(),
                        log.producers().snapshots().offsets(),
                        segments);
        return summary;
    }
}
