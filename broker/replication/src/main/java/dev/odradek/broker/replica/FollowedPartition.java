package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition that this broker follows in one leader epoch: what its fetcher remembers of it, and
/// what is done to its log. The log is changed only as long as the epoch lasts.
@OwnedBy("the fetcher's loop; the log is changed through its directory's write lane")
final class FollowedPartition {
    private static final Logger log = LoggerFactory.getLogger(FollowedPartition.class);
    private static final int NO_EPOCH = -1;
    private static final AppendOutcome NOTHING = new AppendOutcome.Appended(-1, -1, -1, -1);

    private final Partition partition;
    private final int leaderEpoch;
    private final Key key;
    // Whether the leader's session has it, and since which request with this position.
    boolean inSession;
    long toldInRequest;
    long toldOffset = -1;
    long toldStart = -1;
    // Not asked for: it pauses after a failure, or somebody works on its log.
    boolean pausing;
    // Whether it pauses only until its log directory is no longer busy.
    boolean waitsForDirectory;
    // The directory of its append in progress, and a response that has arrived since.
    BusyDirectories.@Nullable Directory appendsIn;
    @Nullable PartitionData deferred;
    // Whether committed records are missing: one that is about to be in sync is never held back.
    boolean isBehind;
    // Whether the leader has compared the logs: from then on this one holds only what that one
    // does.
    boolean agrees;
    int failures;
    // These two are read by any thread. What the leader sent could not be taken:
    volatile boolean hasFailed;
    // Committed records that were missing after its last answer; -1 before.
    volatile long missing = -1;
    @Nullable ScheduledTask pause;
    private volatile boolean isRetired;

    /// Names a partition to its leader.
    record Key(Uuid topicId, int partition) {}

    /// From where to fetch, and what the leader compares.
    record Position(long fetchOffset, int lastFetchedEpoch, long logStartOffset) {}

    FollowedPartition(Partition partition, int leaderEpoch) {
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.key = new Key(partition.topicId(), partition.topicPartition().partition());
    }

    /// Changes of the log that have not begun are dropped from now on: another fetcher may report a
    /// position that they would invalidate. Any thread.
    void retire() {
        isRetired = true;
    }

    /// The same for another fetcher; this one is retired.
    FollowedPartition anew() {
        retire();
        return new FollowedPartition(partition, leaderEpoch);
    }

    Key key() {
        return key;
    }

    Partition partition() {
        return partition;
    }

    /// The write lane of the log's directory.
    WriteLane lane() {
        return partition.log().writes();
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    Position position() {
        PartitionLog records = partition.log();
        long end = records.logEndOffset();
        long start = records.logStartOffset();
        // An epoch in which nothing was written is nobody's affair.
        int epoch = end > start ? records.epochs().epochForOffset(end - 1) : NO_EPOCH;
        return new Position(end, epoch, start);
    }

    /// Not more than a segment takes at once.
    int bytesMax(FetcherSettings settings) {
        return Math.min(
                settings.partitionBytesMax(), partition.log().config().segments().segmentBytes());
    }

    long endOffset() {
        return partition.log().logEndOffset();
    }

    /// Whether the log starts or ends elsewhere than its leader was told.
    boolean hasMoved() {
        return endOffset() != toldOffset || partition.log().logStartOffset() != toldStart;
    }

    /// Appends what the leader sent, and follows its high watermark and log start.
    ///
    /// @return null when the epoch is over; why the records are not taken; or that they are
    /// @throws dev.odradek.log.LogFailureException when the log takes nothing
    @Nullable AppendOutcome take(PartitionData data, ByteBuf records) {
        AppendOutcome taken = follow(data, records);
        missing = Math.max(0, data.highWatermark() - endOffset());
        return taken;
    }

    private @Nullable AppendOutcome follow(PartitionData data, ByteBuf records) {
        return change(
                records.readableBytes(),
                followed -> {
                    AppendOutcome outcome =
                            records.isReadable() ? followed.appendAsFollower(records) : NOTHING;
                    if (!(outcome instanceof AppendOutcome.Rejected)) {
                        keepUp(followed, data);
                    }
                    return outcome;
                });
    }

    /// @return null when the epoch is over, or this is retired
    private <T> @Nullable T change(int sizeBytes, Function<PartitionLog, T> change) {
        return partition.<@Nullable T>follow(
                leaderEpoch, sizeBytes, followed -> isRetired ? null : change.apply(followed));
    }

    /// Whether the leader's high watermark and log start in `data` apply to this log, which is then
    /// known to hold nothing that the leader's does not.
    boolean mayKeepUp(PartitionData data) {
        return agrees && data.errorCode() == 0 && data.divergingEpoch().epoch() < 0;
    }

    private static void keepUp(PartitionLog followed, PartitionData data) {
        followed.highWatermark(data.highWatermark());
        if (data.logStartOffset() > followed.logStartOffset()) {
            // Refused as long as the log is not that far; the next answer says it again.
            followed.deleteRecordsBefore(data.logStartOffset());
        }
    }

    /// As [#take], for records that begin before the empty log does: the leader's log starts within
    /// a batch. On a worker.
    ///
    /// @return whether they were taken
    boolean takeFromWithinBatch(PartitionData data, ByteBuf records) {
        long first = records.getLong(records.readerIndex() + BatchLayout.BASE_OFFSET_AT);
        AppendOutcome taken =
                change(
                        records.readableBytes(),
                        followed -> {
                            followed.truncateFullyAndStartAt(first);
                            AppendOutcome outcome = followed.appendAsFollower(records);
                            keepUp(followed, data);
                            return outcome;
                        });
        return taken instanceof AppendOutcome.Appended;
    }

    /// Whether `outcome` says that the records begin before the log, which is empty.
    boolean beginsWithinBatch(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Rejected rejected
                && rejected.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                && partition.log().logStartOffset() == endOffset();
    }

    /// The leader's log has parted from this one: drops what it cannot have, by epochs and never by
    /// the high watermark (KIP-101). Where the leader's epoch is unknown here, the next fetch asks
    /// again with an older one (KIP-279). On a worker.
    ///
    /// @param leaders the last epoch up to that of the last record here that the leader knows, and
    ///   its end there
    /// @return whether that changed anything
    boolean truncate(EpochEndOffset leaders) {
        Boolean changed =
                change(
                        0,
                        followed -> {
                            long before = followed.logEndOffset();
                            long offset = commonEnd(followed, leaders);
                            log.info(
                                    "{} is truncated from offset {} to {}: the leader's epoch {}"
                                            + " ends at {}, high watermark {}",
                                    followed.topicPartition(),
                                    before,
                                    offset,
                                    leaders.epoch(),
                                    leaders.endOffset(),
                                    followed.highWatermark());
                            return followed.truncateTo(offset);
                        });
        return changed != null && changed;
    }

    private static long commonEnd(PartitionLog followed, EpochEndOffset leaders) {
        long end = followed.logEndOffset();
        EpochEndOffset own = followed.endOffsetForEpoch(leaders.epoch());
        if (own == null) {
            return Math.min(leaders.endOffset(), end);
        }
        if (own.epoch() != leaders.epoch()) {
            return Math.min(own.endOffset(), end);
        }
        return Math.min(Math.min(own.endOffset(), leaders.endOffset()), end);
    }

    /// The leader does not have the offset that was asked for: starts where its log does, or drops
    /// what is beyond its end. On a worker.
    ///
    /// @return whether that changed anything
    boolean moveInto(long leaderStart, long leaderEnd) {
        Boolean changed =
                change(
                        0,
                        followed -> {
                            long end = followed.logEndOffset();
                            log.info(
                                    "{} ends at offset {}, outside of its leader's log, {} to {}",
                                    followed.topicPartition(),
                                    end,
                                    leaderStart,
                                    leaderEnd);
                            if (end < leaderStart) {
                                followed.truncateFullyAndStartAt(leaderStart);
                                return true;
                            }
                            return end > leaderEnd && followed.truncateTo(leaderEnd);
                        });
        return changed != null && changed;
    }

    static ByteBuf records(PartitionData data) {
        return data.records() instanceof BufferedRecords(ByteBuf buffer)
                ? buffer
                : BufferedRecords.EMPTY.buffer();
    }

    @Override
    public String toString() {
        return partition.topicPartition() + " in epoch " + leaderEpoch;
    }
}
