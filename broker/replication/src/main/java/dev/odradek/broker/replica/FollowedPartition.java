package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.fetch.PipelineTags.SentRange;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteLookups.LogState;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.broker.replica.TruncationGuard.BatchId;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.LogTiering.Restart;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition that this broker follows in one leader epoch: its [FetchState], its progress, and
/// the operations on its log. The log is changed only while the epoch lasts.
@OwnedBy("the fetcher's event loop; the log is changed through its directory's write lane")
final class FollowedPartition {
    private static final Logger log = LoggerFactory.getLogger(FollowedPartition.class);
    private static final int NO_EPOCH = -1;
    private static final AppendOutcome NOTHING = new AppendOutcome.Appended(-1, -1, -1, -1);

    /// The outcome of records that must be fetched once more; see [FetchedEpochs].
    static final AppendOutcome DEFERRED =
            new AppendOutcome.Rejected(
                    ErrorCode.FENCED_LEADER_EPOCH, "the records may be from another leader");

    private final Partition partition;
    private final int leaderEpoch;
    private final int leaderId;
    private final PartitionId key;
    private final FetchedEpochs epochs;
    private final TruncationGuard guard;
    private final FetchState state = new FetchState();
    private final SentPosition sent = new SentPosition();
    // Whether this replica lacks committed records. Only then may it be throttled, so a replica
    // that is about to join the ISR never is.
    private boolean isBehind;
    // Whether the leader has checked this log for divergence. From then on, the log holds only
    // records that the leader also has.
    private boolean isValidated;
    // Whether the log was flushed after it had caught up with this leader.
    private boolean isCopyFlushed;
    // The size of the latest paced records, divided by the number of offsets that they span.
    private double bytesPerOffset;
    // The leader's high watermark in the latest response.
    private long leaderHighWatermark;
    // Returns an added replica that has left the paced fetcher to it. Null for all other replicas.
    private @Nullable Consumer<FollowedPartition> resumePacing;
    // The number of backoffs since the last successful append.
    private int failures;
    // Whether appending the leader's data failed. This field and `lag` may be read by any thread.
    private volatile boolean hasFailed;
    // The number of committed records that this replica lacked after the last response; -1 before
    // the first response.
    private volatile long lag = -1;
    private volatile boolean isRetired;

    /// The fetch offset, and the values that the leader validates.
    record Position(long fetchOffset, int lastFetchedEpoch, long logStartOffset) {}

    FollowedPartition(Partition partition, int leaderEpoch) {
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.leaderId = partition.leadership().leaderId();
        this.epochs = new FetchedEpochs(leaderEpoch);
        this.guard = new TruncationGuard(partition, leaderId);
        this.key = new PartitionId(partition.topicId(), partition.topicPartition().partition());
    }

    /// Cancels the log changes of this instance that have not started yet. Another fetcher may take
    /// over the partition, and a late change would invalidate the position that it reports. May be
    /// called on any thread.
    void retire() {
        isRetired = true;
    }

    /// Retires this instance and returns a fresh one for another fetcher.
    FollowedPartition renew() {
        retire();
        var renewed = new FollowedPartition(partition, leaderEpoch);
        renewed.resumePacing = resumePacing;
        return renewed;
    }

    /// Notes the high watermark of a response whose records have been appended.
    ///
    /// @return whether it has advanced while this replica was below it, which shows that the leader
    ///   does not wait for this replica
    boolean onLeaderHighWatermark(long highWatermark) {
        boolean hasAdvanced = isBehind && highWatermark > leaderHighWatermark;
        leaderHighWatermark = highWatermark;
        isBehind = endOffset() < highWatermark;
        return hasAdvanced && isBehind;
    }

    /// Notes that the leader has accepted this log's position, and that its records were appended.
    void onAppendSucceeded() {
        failures = 0;
        hasFailed = false;
        isValidated = true;
    }

    /// Counts the partition as failed until the next successful append.
    void onFailed() {
        hasFailed = true;
    }

    /// Counts a backoff, and returns the number of earlier ones since the last successful append.
    int countBackoff() {
        return failures++;
    }

    boolean isRetrying() {
        return failures > 0;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    boolean isBehind() {
        return isBehind;
    }

    boolean isValidated() {
        return isValidated;
    }

    long lag() {
        return lag;
    }

    /// Whether the log must be flushed before the leader learns of its end. A reassignment deletes
    /// the old replicas, which flushed these records long ago, once this one is in the ISR. Records
    /// that arrive after that flush are new, so they need no other.
    boolean mustFlushCopy() {
        return partition.isAwaitedByReassignment()
                && !isCopyFlushed
                && !isBehind
                && partition.log().recoveryPoint() < endOffset();
    }

    /// Runs on a worker.
    ///
    /// @return false if the log was closed meanwhile
    boolean flush() {
        PartitionLog copy = partition.log();
        copy.maintenance().flush();
        ReplicaMoment.REASSIGNED_COPY_FLUSHED.reach();
        return copy.recoveryPoint() >= copy.logEndOffset();
    }

    void onCopyFlushed() {
        isCopyFlushed = isValidated;
    }

    /// Returns the bytes per offset of the latest response that had records.
    ///
    /// @param sizeBytes the size of the records just appended
    double measureBytesPerOffset(int sizeBytes) {
        long offsets = endOffset() - sent.fetchOffset();
        if (offsets > 0) {
            bytesPerOffset = (double) sizeBytes / offsets;
        }
        return bytesPerOffset;
    }

    /// Must be called before the partition is added to a fetcher.
    void resumePacingWith(Consumer<FollowedPartition> handOver) {
        resumePacing = handOver;
    }

    @Nullable Consumer<FollowedPartition> resumePacing() {
        return resumePacing;
    }

    FetchState state() {
        return state;
    }

    SentPosition sent() {
        return sent;
    }

    PartitionId key() {
        return key;
    }

    Partition partition() {
        return partition;
    }

    DirectoryIo io() {
        return partition.log().io();
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    Position position() {
        PartitionLog records = partition.log();
        long end = records.logEndOffset();
        int epoch = epochBefore(records, end);
        if (epoch != leaderEpoch && guard.areEpochsRefuted()) {
            epoch = NO_EPOCH;
        }
        // The leader acknowledges DeleteRecords on the basis of this log start offset.
        return new Position(end, epoch, records.durableStartOffset());
    }

    /// Returns the epoch of the last record; an epoch without records is irrelevant.
    private static int epochBefore(PartitionLog records, long end) {
        return end > records.logStartOffset() ? records.epochs().epochForOffset(end - 1) : NO_EPOCH;
    }

    /// Returns the fetch size limit, capped at the segment size.
    int bytesMax(FetcherSettings settings) {
        return Math.min(
                settings.partitionBytesMax(), partition.log().config().segments().segmentBytes());
    }

    long endOffset() {
        return partition.log().logEndOffset();
    }

    /// Whether the log start or end offset differs from the one last sent to the leader.
    boolean hasPositionChanged() {
        return sent.differsFrom(endOffset(), partition.log().durableStartOffset());
    }

    /// Appends the leader's records, and adopts its high watermark and log start offset.
    ///
    /// @param range null unless the records are pipelined
    /// @return the outcome of the append, or null if the leader epoch has ended
    /// @throws dev.odradek.log.LogFailureException if the log cannot be written
    @Nullable AppendOutcome append(PartitionData data, ByteBuf records, @Nullable SentRange range) {
        AppendOutcome result = appendAndAdvance(data, records, range);
        lag = Math.max(0, data.highWatermark() - endOffset());
        return result;
    }

    private @Nullable AppendOutcome appendAndAdvance(
            PartitionData data, ByteBuf records, @Nullable SentRange range) {
        return change(
                records.readableBytes(),
                followed -> {
                    if (records.isReadable() && isOutOfSequence(range, followed)) {
                        return NOTHING;
                    }
                    if (records.isReadable() && range == null) {
                        epochs.onEndValidated();
                    }
                    boolean wasEmpty = followed.logEndOffset() == followed.logStartOffset();
                    AppendOutcome outcome =
                            records.isReadable() ? appendTo(followed, data, records) : NOTHING;
                    if (!(outcome instanceof AppendOutcome.Rejected)) {
                        onAppended(followed, data, wasEmpty);
                    }
                    return outcome;
                });
    }

    /// Whether pipelined records would leave a gap, because earlier ones were not all appended.
    private static boolean isOutOfSequence(@Nullable SentRange range, PartitionLog followed) {
        return range != null && range.fromOffset() != followed.logEndOffset();
    }

    private AppendOutcome appendTo(PartitionLog followed, PartitionData data, ByteBuf records) {
        long end = followed.logEndOffset();
        ByteBuf acceptable =
                epochs.acceptable(
                        records,
                        end,
                        epochBefore(followed, end),
                        data.highWatermark(),
                        partition.mirror() != null);
        return acceptable.isReadable() ? followed.appendAsFollower(acceptable) : DEFERRED;
    }

    /// @return null if the leader epoch has ended or this instance is retired
    private <T> @Nullable T change(int sizeBytes, Function<PartitionLog, T> change) {
        return partition.<@Nullable T>writeAsFollower(
                leaderEpoch, sizeBytes, followed -> isRetired ? null : change.apply(followed));
    }

    /// Whether the leader's high watermark and log start offset in `data` apply to this log, which
    /// requires that the log has not diverged from the leader's.
    boolean canAdoptOffsets(PartitionData data) {
        return isValidated && isSuccess(data);
    }

    static boolean isSuccess(PartitionData data) {
        return data.errorCode() == 0 && data.divergingEpoch().epoch() < 0;
    }

    private void onAppended(PartitionLog followed, PartitionData data, boolean wasEmpty) {
        adoptLeaderOffsets(followed, data);
        partition
                .initialCopy()
                .onFetched(leaderId, wasEmpty, followed.logEndOffset() < data.highWatermark());
    }

    private static void adoptLeaderOffsets(PartitionLog followed, PartitionData data) {
        followed.highWatermark(data.highWatermark());
        if (data.logStartOffset() > followed.logStartOffset()) {
            // The log rejects this call until it has reached that offset. That is harmless, because
            // the next response carries the offset again.
            followed.deleteRecordsBefore(data.logStartOffset());
        }
    }

    /// Like [#append], but replaces the content of this log with records for which
    /// [#beginsWithinBatch] holds. Runs on a worker.
    ///
    /// @return whether the records were appended
    boolean appendFromWithinBatch(PartitionData data, ByteBuf records) {
        long first = records.getLong(records.readerIndex() + BatchLayout.BASE_OFFSET_AT);
        AppendOutcome result =
                change(
                        records.readableBytes(),
                        followed -> {
                            followed.truncateFullyAndStartAt(first);
                            AppendOutcome outcome = appendTo(followed, data, records);
                            onAppended(followed, data, true);
                            return outcome;
                        });
        return result instanceof AppendOutcome.Appended;
    }

    /// Whether `outcome` indicates that this log ends in the middle of a batch of the leader, and
    /// the log has no records to keep: it is empty, or the leader has deleted all its offsets. The
    /// leader has no epochs for deleted offsets, so it cannot report a divergence among them.
    boolean beginsWithinBatch(PartitionData data, AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected
                && rejected.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                && Math.max(partition.log().logStartOffset(), data.logStartOffset()) >= endOffset();
    }

    /// Returns the offset of the leader's batch to compare before [#truncate], or -1 if the
    /// divergence is plausible or the leader has committed no record after it.
    long offsetToCompare(EpochEndOffset leaderEpochEnd, long leaderHighWatermark) {
        PartitionLog followed = partition.log();
        long offset = truncationOffset(followed, leaderEpochEnd);
        long last = Math.min(followed.logEndOffset(), leaderHighWatermark) - 1;
        boolean isSuspect =
                isValidated
                        || (offset < followed.highWatermark()
                                && !partition.hasSeenUncleanElection());
        return isSuspect && last >= offset ? last : -1;
    }

    /// Truncates the part of this log that has diverged from the leader's, using leader epochs and
    /// never the high watermark (KIP-101). If the leader's epoch is unknown here, the next fetch
    /// tries an older epoch (KIP-279). Runs on a worker.
    ///
    /// @param leaderEpochEnd the leader's largest epoch that does not exceed the epoch of the last
    ///   local record, and the end offset of that epoch on the leader
    /// @param leaderStart the leader's log start offset
    /// @param sample the leader's batch at [#offsetToCompare], or null
    /// @return whether the [#position] changed
    boolean truncate(EpochEndOffset leaderEpochEnd, long leaderStart, @Nullable BatchId sample) {
        Boolean changed =
                change(
                        0,
                        followed -> {
                            long before = followed.logEndOffset();
                            boolean wasRefuted = guard.areEpochsRefuted();
                            long offset =
                                    guard.agreedUntil(
                                            leaderEpochEnd,
                                            truncationOffset(followed, leaderEpochEnd),
                                            sample,
                                            isValidated);
                            if (offset == before && guard.areEpochsRefuted()) {
                                return !wasRefuted;
                            }
                            ReplicaMoment.DIVERGENCE_FOUND.reach();
                            log.info(
                                    "Truncating to offset {} from {} in partition {}: the log"
                                            + " diverged from the leader, whose epoch {} ends"
                                            + " at offset {}. High watermark: {}",
                                    offset,
                                    before,
                                    followed.topicPartition(),
                                    leaderEpochEnd.epoch(),
                                    leaderEpochEnd.endOffset(),
                                    followed.highWatermark());
                            if (offset == leaderStart && followed.highWatermark() < offset) {
                                // The leader has no epochs below this offset, so the logs may
                                // diverge earlier. Drop the producer state of those records too.
                                followed.truncateFullyAndStartAt(offset);
                                return true;
                            }
                            long end = followed.endOfBatchesBefore(offset);
                            return guard.obey(leaderEpochEnd, sample, end, leaderStart);
                        });
        return changed != null && changed;
    }

    private static long truncationOffset(PartitionLog followed, EpochEndOffset leaderEpochEnd) {
        long end = followed.logEndOffset();
        EpochEndOffset own = followed.endOffsetForEpoch(leaderEpochEnd.epoch());
        if (own == null) {
            return Math.min(leaderEpochEnd.endOffset(), end);
        }
        if (own.epoch() != leaderEpochEnd.epoch()) {
            return Math.min(own.endOffset(), end);
        }
        return Math.min(Math.min(own.endOffset(), leaderEpochEnd.endOffset()), end);
    }

    /// Handles an out-of-range fetch offset: restarts the log at the leader's log start offset, or
    /// truncates it to the leader's log end offset. Runs on a worker.
    ///
    /// @return whether the log changed
    boolean resetToLeaderRange(long leaderStart, long leaderEnd) {
        Boolean changed =
                change(
                        0,
                        followed -> {
                            long end = followed.logEndOffset();
                            log.info(
                                    "Fetch offset {} of partition {} is out of range; truncating"
                                            + " the log to offset {}, because the leader has"
                                            + " offsets {} to {}",
                                    end,
                                    followed.topicPartition(),
                                    Math.max(leaderStart, Math.min(end, leaderEnd)),
                                    leaderStart,
                                    leaderEnd);
                            if (end < leaderStart) {
                                ReplicaMoment.FOLLOWER_BEHIND_LOG_START.reach();
                                followed.truncateFullyAndStartAt(leaderStart);
                                return true;
                            }
                            return end > leaderEnd && guard.truncate(leaderEnd, leaderStart);
                        });
        return changed != null && changed;
    }

    /// Empties a log for which [Partition#mustRestartCopy] holds. Runs on a worker.
    ///
    /// @return whether the log changed
    boolean restartCopy() {
        Boolean changed =
                change(
                        0,
                        followed -> {
                            log.info(
                                    "Restarting the unfinished copy of compacted partition {} at offset {}: its leader, broker {}, may already have removed tombstones for the records copied so far",
                                    followed.topicPartition(),
                                    followed.logStartOffset(),
                                    leaderId);
                            ReplicaMoment.COMPACTED_COPY_RESTARTING.reach();
                            followed.truncateFullyAndStartAt(followed.logStartOffset());
                            return true;
                        });
        return changed != null;
    }

    /// Raises the log start offset to the leader's, which must not exceed this log's end offset.
    ///
    /// @return whether the log changed
    boolean adoptLogStart(long leaderStart) {
        ErrorCode result =
                change(
                        0,
                        followed -> {
                            // The leader deletes only committed records.
                            followed.highWatermark(leaderStart);
                            return followed.deleteRecordsBefore(leaderStart);
                        });
        return result == ErrorCode.NONE;
    }

    /// Replaces the log with one whose records are all in remote storage. Runs on a worker.
    ///
    /// @return false if the leader epoch has ended or tiering was disabled in the meantime
    boolean restartFrom(long leaderStart, LogState state) {
        Restart result =
                change(
                        0,
                        followed ->
                                followed.tiering()
                                        .restartFrom(
                                                leaderStart,
                                                state.nextOffset(),
                                                state.epochs(),
                                                state.producerSnapshot()));
        return result == Restart.RESTARTED;
    }

    @Override
    public String toString() {
        return partition.topicPartition() + " in epoch " + leaderEpoch;
    }
}
