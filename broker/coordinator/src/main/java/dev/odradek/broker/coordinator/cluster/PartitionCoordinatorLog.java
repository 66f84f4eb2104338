package dev.odradek.broker.coordinator.cluster;

import dev.odradek.broker.coordinator.CoordinatorLog;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [CoordinatorLog] backed by a partition of an internal topic, for one leader epoch.
final class PartitionCoordinatorLog implements CoordinatorLog {
    private static final Logger log = LoggerFactory.getLogger(PartitionCoordinatorLog.class);

    private final Partition partition;
    private final int leaderEpoch;
    private final Supplier<FeaturesImage> features;
    private volatile @Nullable PartitionListener watcher;

    PartitionCoordinatorLog(
            Partition partition, int leaderEpoch, Supplier<FeaturesImage> features) {
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.features = features;
    }

    @Override
    public int partition() {
        return partition.topicPartition().partition();
    }

    @Override
    public int leaderEpoch() {
        return leaderEpoch;
    }

    @Override
    public Path logDirectory() {
        return partition.log().io().path();
    }

    @Override
    public boolean isInDoubt() {
        return partition.isInDoubt();
    }

    @Override
    public boolean isStalled() {
        return partition.log().isStalled();
    }

    @Override
    public long logStartOffset() {
        return partition.log().logStartOffset();
    }

    @Override
    public long logEndOffset() {
        return partition.log().logEndOffset();
    }

    /// Returns the high watermark, or 0 once the leader epoch has ended, because another leader's
    /// committed records may have replaced those appended in this epoch. Leadership is checked
    /// after the high watermark is read, which proves that this broker was still the leader at the
    /// time of the read.
    @Override
    public long highWatermark() {
        long committed = partition.log().highWatermark();
        boolean leads =
                partition.leadership() instanceof Leading leading && leading.epoch() == leaderEpoch;
        return leads ? committed : 0;
    }

    @Override
    public int maxBatchBytes() {
        var config = partition.log().config();
        return Math.min(config.messages().bytesMax(), config.segments().segmentBytes());
    }

    @Override
    public @Nullable Codec codec() {
        return partition.log().config().messages().codec();
    }

    @Override
    public FeaturesImage features() {
        return features.get();
    }

    @Override
    public AppendResult append(ByteBuf batch, VerificationGuard guard, int transactionVersion) {
        return switch (partition.append(
                batch, AppendOrigin.COORDINATOR, true, leaderEpoch, guard, transactionVersion)) {
            case AppendOutcome.Appended at ->
                    new AppendResult.Written(at.baseOffset(), at.lastOffset());
            case AppendOutcome.Duplicate at ->
                    new AppendResult.Written(at.baseOffset(), at.lastOffset());
            case AppendOutcome.Rejected rejected -> new AppendResult.Rejected(rejected.error());
        };
    }

    @Override
    public void watchHighWatermark(Runnable onAdvance) {
        var added =
                new PartitionListener() {
                    @Override
                    public void onProgress(int sizeBytes) {
                        onAdvance.run();
                    }

                    @Override
                    public void onChange() {
                        onAdvance.run();
                    }
                };
        watcher = added;
        partition.watch(added);
    }

    @Override
    public void unwatchHighWatermark() {
        PartitionListener added = watcher;
        if (added != null) {
            partition.unwatch(added);
        }
    }

    @Override
    public int read(long fromOffset, int maxBytes, ByteBuf target) throws IOException {
        return switch (partition.read(
                log -> log.read(fromOffset, maxBytes, ReadBound.LOG_END, true))) {
            case LogSlice slice -> {
                int before = target.writerIndex();
                try {
                    slice.readInto(target);
                } finally {
                    slice.release();
                }
                yield target.writerIndex() - before;
            }
            case LogRead.Remote _ ->
                    throw new IllegalStateException("internal topics are never tiered");
            case LogRead.OutOfRange range ->
                    throw new IOException(
                            "offset %d of %s is out of range [%d, %d]"
                                    .formatted(
                                            fromOffset,
                                            partition.topicPartition(),
                                            range.logStartOffset(),
                                            range.logEndOffset()));
        };
    }

    /// Has no effect if another node now leads the partition; its coordinator will prune the same
    /// records.
    @Override
    public void deleteBefore(long offset) {
        ErrorCode error = partition.deleteRecordsBefore(offset, _ -> {});
        if (error != ErrorCode.NONE) {
            log.debug(
                    "Failed to delete the records of {} below offset {}: {}",
                    partition.topicPartition(),
                    offset,
                    error);
        }
    }
}
