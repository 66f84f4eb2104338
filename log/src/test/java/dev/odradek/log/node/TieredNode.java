package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.AppendOutcome;
import dev.odradek.log.ClosedSegment;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogTiering;
import dev.odradek.log.NextCopy;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.List;

/// A node with tiered storage and one tiered log, on a simulated disk. As in a broker, the log is
/// loaded before its topic config is known.
final class TieredNode {
    /// Copies at once, and keeps no copied segment locally.
    static final TieringConfig TIERED = localRetention(-1, 0);

    static final int SEGMENT_RECORDS = 10;

    final MovingNode node = new MovingNode(1);
    private LogConfig config =
            LogConfig.defaults()
                    .with(SegmentConfig.DEFAULTS.withIndexIntervalBytes(0))
                    .with(new RetentionConfig(true, -1, -1, 0))
                    .with(TIERED);

    TieredNode() {
        start();
    }

    static TieringConfig localRetention(long ms, long bytes) {
        return new TieringConfig(true, false, false, ms, bytes, 0, -1);
    }

    PartitionLog log() {
        return node.log();
    }

    LogTiering tiering() {
        return log().tiering();
    }

    void start() {
        node.config = config.with(TieringConfig.UNKNOWN);
        node.open();
        PartitionLog loaded = node.directories.get(MovingNode.ORDERS);
        if (loaded != null) {
            loaded.reconfigure(config);
        }
        node.config = config;
        node.createLog();
    }

    void stop() {
        node.directories.close(1);
    }

    void cutPowerAndStart() {
        node.disk.cutPower();
        start();
    }

    void configure(TieringConfig tiering) {
        configureForNextStart(tiering);
        log().reconfigure(config);
    }

    void configureForNextStart(TieringConfig tiering) {
        config = config.with(tiering);
    }

    void retention(long ms, long bytes) {
        config = config.with(new RetentionConfig(true, ms, bytes, 0));
        log().reconfigure(config);
    }

    /// Appends and commits closed segments. Each has [#SEGMENT_RECORDS] records and a new epoch.
    void appendSegments(int count) {
        for (int i = 0; i < count; i++) {
            MovingNode.append(log(), SEGMENT_RECORDS, log().latestEpoch() + 1);
            log().roll();
        }
    }

    /// Appends and commits a batch in the latest epoch.
    void append(ByteBuf batch) {
        int epoch = Math.max(0, log().latestEpoch());
        assertThat(log().appendAsLeader(batch, epoch, AppendOrigin.REPLICATION))
                .isInstanceOf(AppendOutcome.Appended.class);
        log().highWatermark(log().logEndOffset());
    }

    /// Reports the records up to `offset` as copied, and applies retention.
    void tier(long offset) {
        tiering().tieredUpTo(offset);
        log().maintenance().applyRetention();
    }

    ClosedSegment lease(long offset) {
        NextCopy next = tiering().nextToCopy(offset);
        assertThat(next).isInstanceOf(ClosedSegment.class);
        return (ClosedSegment) next;
    }

    Path file(long offset, Kind kind) {
        return SegmentFiles.path(log().directory(), offset, kind);
    }

    /// Returns the log start, local log start and log end offsets.
    List<Long> offsets() {
        return List.of(log().logStartOffset(), log().localStartOffset(), log().logEndOffset());
    }
}
