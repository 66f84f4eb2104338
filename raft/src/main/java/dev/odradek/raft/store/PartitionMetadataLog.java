package dev.odradek.raft.store;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.SegmentCheck;
import dev.odradek.log.StandaloneLog;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.recover.DamagedFiles;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metadata log, stored in segment files like any other partition. Records are never deleted by
/// age or size, only when a snapshot covers them. Source: Kafka class KafkaRaftLog.
public final class PartitionMetadataLog implements MetadataLog {
    /// The name of the directory below `metadata.log.dir`.
    public static final String DIRECTORY_NAME = InternalTopics.CLUSTER_METADATA + "-0";

    private static final Logger logger = LoggerFactory.getLogger(PartitionMetadataLog.class);

    private final PartitionLog log;
    private final HandleCache handles;
    private FlushMark flushed = FlushMark.NONE;

    private PartitionMetadataLog(PartitionLog log, HandleCache handles) {
        this.log = log;
        this.handles = handles;
    }

    /// Opens or creates the log in `<metadataLogDir>/__cluster_metadata-0`.
    ///
    /// @param segmentBytes `metadata.log.segment.bytes`
    /// @param segmentMs `metadata.log.segment.ms`
    /// @throws MetadataFileException if the log is damaged, and the policy is to refuse
    public static PartitionMetadataLog open(
            LogEnvironment environment,
            Path metadataLogDir,
            int segmentBytes,
            long segmentMs,
            DamagePolicy policy)
            throws IOException {
        LogConfig config =
                LogConfig.defaults()
                        .with(
                                SegmentConfig.DEFAULTS
                                        .withSegmentBytes(segmentBytes)
                                        .withSegmentMs(segmentMs))
                        .with(RetentionConfig.FOREVER);
        Path directory = metadataLogDir.resolve(DIRECTORY_NAME);
        var snapshots =
                new SnapshotRecovery(
                        environment.disk(), directory, policy, environment.clock().wallMs());
        var check =
                new MetadataLogCheck(
                        environment.disk(),
                        directory,
                        policy,
                        snapshots.begin(),
                        environment.clock().wallMs());
        var opened =
                new PartitionMetadataLog(
                        recover(environment, directory, config, check), environment.handles());
        snapshots.finish(new OffsetAndEpoch(opened.endOffset(), opened.log.latestEpoch()));
        boolean hadMark = environment.disk().exists(directory.resolve(FlushMark.FILE_NAME));
        opened.markFlushed(opened.endOffset(), true);
        if (!hadMark) {
            environment.disk().syncDirectory(directory);
        }
        return opened;
    }

    private static PartitionLog recover(
            LogEnvironment environment, Path directory, LogConfig config, MetadataLogCheck check)
            throws IOException {
        while (true) {
            try {
                return StandaloneLog.open(
                        environment,
                        directory,
                        InternalTopics.CLUSTER_METADATA_PARTITION,
                        Uuid.METADATA_TOPIC,
                        config,
                        check);
            } catch (MetadataLogCheck.ObsoleteDamageException e) {
                logger.warn(
                        "{}. A snapshot has these records, so the log now starts at offset {}",
                        e.getMessage(),
                        e.intactFrom);
                setAsideBefore(e.intactFrom, environment, directory);
            }
        }
    }

    private static void setAsideBefore(long offset, LogEnvironment environment, Path directory)
            throws IOException {
        var damaged = new DamagedFiles(environment.disk(), directory, environment.clock().wallMs());
        for (String fileName : environment.disk().list(directory)) {
            environment.handles().invalidate(directory.resolve(fileName));
            SegmentFiles.Name name = SegmentFiles.parse(fileName);
            if (name != null && name.kind() == SegmentFiles.Kind.LOG && name.offset() < offset) {
                damaged.move(directory.resolve(fileName));
            }
        }
        environment.disk().syncDirectory(directory);
    }

    /// Updates the [FlushMark]. It is synced if the previous one would no longer be true.
    private void markFlushed(long offset, boolean isOpen) throws IOException {
        var mark = new FlushMark(offset, log.epochs().epochForOffset(offset - 1), isOpen);
        if (mark.equals(flushed)) {
            return;
        }
        boolean isLower = offset < flushed.offset();
        try {
            mark.write(handles, log.directory(), isLower || !flushed.isOpen());
            flushed = mark;
        } catch (IOException e) {
            if (isLower || !DiskFailureKind.of(e).isTransient()) {
                throw e;
            }
            logger.debug(
                    "Failed to write {}, retrying after the next flush: {}",
                    FlushMark.FILE_NAME,
                    e.toString());
        }
    }

    /// Returns the underlying partition log, for inspection only.
    public PartitionLog records() {
        return log;
    }

    @Override
    public long startOffset() {
        return log.logStartOffset();
    }

    @Override
    public long endOffset() {
        return log.logEndOffset();
    }

    @Override
    public @Nullable Integer latestEpoch() {
        int epoch = log.latestEpoch();
        return epoch < 0 ? null : epoch;
    }

    @Override
    public @Nullable OffsetAndEpoch endOfEpoch(int epoch) {
        EpochEndOffset end = log.endOffsetForEpoch(epoch);
        return end == null ? null : new OffsetAndEpoch(end.endOffset(), end.epoch());
    }

    @Override
    public void append(ByteBuf batches) throws IOException {
        int epoch = batches.getInt(batches.readerIndex() + BatchLayout.LEADER_EPOCH_AT);
        AppendOutcome outcome;
        try {
            outcome = log.appendAsLeader(batches, epoch, AppendOrigin.RAFT_LEADER);
        } catch (LogFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
        switch (outcome) {
            case AppendOutcome.Appended _ -> {}
            case AppendOutcome.Duplicate _ ->
                    Invariant.check(false, "metadata batch appended twice: %s", outcome);
            case AppendOutcome.Rejected r ->
                    throw new IOException(
                            "The metadata log rejected a batch: " + r.error() + " " + r.detail());
        }
    }

    @Override
    public void flush() throws IOException {
        run(log.maintenance()::flush);
        markFlushed(log.recoveryPoint(), true);
    }

    @Override
    public ByteBuf read(long offset, int bytesMax) throws IOException {
        LogRead read;
        try {
            read = log.read(offset, bytesMax, ReadBound.LOG_END, true);
        } catch (LogFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
        return switch (read) {
            case LogSlice slice -> {
                ByteBuf bytes = Unpooled.buffer(slice.sizeBytes());
                try {
                    slice.readInto(bytes);
                } finally {
                    slice.release();
                }
                yield bytes;
            }
            case LogRead.Remote _ ->
                    throw new IllegalStateException("the metadata log is never tiered");
            case LogRead.OutOfRange range ->
                    throw new IOException(
                            log.directory() + ": offset " + offset + " is out of range: " + range);
        };
    }

    @Override
    public boolean isBatchBoundary(long offset) throws IOException {
        if (offset == endOffset()) {
            return true;
        }
        return read(offset, 1).getLong(BatchLayout.BASE_OFFSET_AT) == offset;
    }

    @Override
    public void highWatermark(long offset) {
        log.highWatermark(offset);
    }

    @Override
    public void truncateTo(long endOffset) throws IOException {
        markFlushed(Math.min(log.recoveryPoint(), endOffset), true);
        run(() -> log.truncateTo(endOffset));
    }

    @Override
    public void truncateFullyAndStartAt(long offset) throws IOException {
        markFlushed(0, true);
        run(() -> log.truncateFullyAndStartAt(offset));
    }

    @Override
    public void advanceStartOffset(long offset) throws IOException {
        run(() -> {
            ErrorCode error = log.deleteRecordsBefore(offset);
            Invariant.check(
                    error == ErrorCode.NONE,
                    "log start offset %d is above the high watermark %d",
                    offset,
                    log.highWatermark());
            log.maintenance().applyRetention();
        });
    }

    @Override
    public void roll() throws IOException {
        run(log::roll);
    }

    @Override
    public @Nullable SegmentScrub scrub(long fromOffset) throws IOException {
        return log.repair().scrub(fromOffset) instanceof SegmentCheck check
                ? new SegmentScrub(check)
                : null;
    }

    @Override
    public long sizeBytes() {
        return log.sizeBytes();
    }

    @Override
    public void close() throws IOException {
        run(() -> StandaloneLog.close(log));
        if (log.failure() == null) {
            markFlushed(log.recoveryPoint(), false);
        }
        handles.invalidate(log.directory().resolve(FlushMark.FILE_NAME));
    }

    private static void run(Runnable action) throws IOException {
        try {
            action.run();
        } catch (LogFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
