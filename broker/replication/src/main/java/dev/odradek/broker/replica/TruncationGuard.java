package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Protects a follower's committed records from a leader that reports a divergence among them. Such
/// a leader has either lost those records, or one of the two replicas has wrong leader epochs.
///
/// | evidence | result |
/// | --- | --- |
/// | the leader returns a batch that this log has after the divergence | the epochs are refuted |
/// | the leader repeats its report for the records that it has sent since | the epochs are refuted |
/// | an unclean election is known, or the topic permits one | the records are deleted |
/// | the leader's log has a gap there, and the topic is compacted | the records are deleted |
/// | none | the records become `.damaged` files |
///
/// Once the epochs are refuted, the log is known to be a prefix of the leader's. Fetches then omit
/// earlier epochs, so replication continues. An instance lasts for one leader epoch.
@OwnedBy("the holder of the partition's write lock")
final class TruncationGuard {
    private static final Logger log = LoggerFactory.getLogger(TruncationGuard.class);

    private final Partition partition;
    private final int leaderId;
    private final List<EpochEndOffset> obeyed = new ArrayList<>();
    private volatile boolean areEpochsRefuted;
    // Whether the records after the compared batch are still to be truncated, which can fail.
    private volatile boolean hasUncheckedTail;

    /// Identifies a batch. Two logs that share one are equal up to its end.
    record BatchId(long baseOffset, long nextOffset, int epoch, int crc) {
        static BatchId of(RecordBatchView batch) {
            return new BatchId(
                    batch.baseOffset(),
                    batch.nextOffset(),
                    batch.partitionLeaderEpoch(),
                    batch.crc());
        }
    }

    TruncationGuard(Partition partition, int leaderId) {
        this.partition = partition;
        this.leaderId = leaderId;
    }

    /// Whether the log is a prefix of the leader's despite its epochs. May be called on any thread.
    boolean areEpochsRefuted() {
        return areEpochsRefuted && !hasUncheckedTail;
    }

    /// Returns the offset up to which the log agrees with the leader's, at least `offset`.
    ///
    /// @param offset the divergence that follows from `report`
    /// @param sample a batch of the leader, or null
    /// @param isValidated whether this leader has accepted the log before
    long agreedUntil(
            EpochEndOffset report, long offset, @Nullable BatchId sample, boolean isValidated) {
        PartitionLog followed = partition.log();
        if (isValidated && hasObeyed(report)) {
            refute(offset);
            return followed.logEndOffset();
        }
        if (sample != null && sample.nextOffset() > offset && contains(followed, sample)) {
            hasUncheckedTail = !isValidated && sample.nextOffset() < followed.logEndOffset();
            refute(offset);
            return hasUncheckedTail ? sample.nextOffset() : followed.logEndOffset();
        }
        return offset;
    }

    /// Truncates the log at the divergence that the leader reports.
    ///
    /// @param sample a batch of the leader, or null
    /// @return whether the log changed
    boolean obey(EpochEndOffset report, @Nullable BatchId sample, long offset, long leaderStart) {
        boolean isCut;
        try {
            isCut =
                    isCompactedAway(report, sample)
                            ? partition.log().truncateTo(offset)
                            : truncate(offset, leaderStart);
        } catch (LogFailureException e) {
            if (partition.mayBeInSync() || !e.isDamage()) {
                throw e;
            }
            return cutBeforeDamage(offset);
        }
        if (isCut) {
            obeyed.add(report);
            hasUncheckedTail = false;
        }
        return isCut;
    }

    /// Cuts the log before damage that hides the place of the divergence. Its repair may never
    /// come: the leader may have other records there, or need this replica to commit them. An ISR
    /// member must keep its committed records, so it waits until it has left the ISR.
    private boolean cutBeforeDamage(long divergence) {
        PartitionLog followed = partition.log();
        boolean changed = followed.setAsideFrom(followed.repair().intactUpTo(divergence));
        log.warn(
                "Truncated {} to offset {} instead of {}, because the log is damaged there. The records are fetched again, and the removed bytes are in the .damaged files of {}",
                followed.topicPartition(),
                followed.logEndOffset(),
                divergence,
                followed.directory());
        return changed;
    }

    /// Whether compaction has removed the disputed records. A replica that has copied the log since
    /// does not know their epochs. A leader that had lost them would have reused their offsets.
    private boolean isCompactedAway(EpochEndOffset report, @Nullable BatchId sample) {
        PartitionLog followed = partition.log();
        return followed.config().compaction().enabled()
                && sample != null
                && Math.min(report.endOffset(), sample.baseOffset()) >= followed.highWatermark();
    }

    private boolean hasObeyed(EpochEndOffset report) {
        return obeyed.contains(report);
    }

    /// Truncates the log, and keeps the removed bytes if committed records are among them.
    ///
    /// @param leaderStart the leader's log start offset, below which records were deleted on
    ///   purpose
    /// @return whether the log changed
    boolean truncate(long offset, long leaderStart) {
        PartitionLog followed = partition.log();
        long highWatermark = followed.highWatermark();
        long lostFrom = Math.max(offset, Math.max(leaderStart, followed.logStartOffset()));
        if (lostFrom >= highWatermark
                || partition.hasSeenUncleanElection()
                || followed.config().replicas().uncleanLeaderElection()) {
            return followed.truncateTo(offset);
        }
        ReplicaMoment.COMMITTED_RECORDS_DISPUTED.reach();
        boolean changed = followed.setAsideFrom(offset);
        log.error(
                "Truncated the committed offsets {} to {} of {}, because its leader, broker {}, reports that it lacks them. Unless an unclean election explains that, check the leader's disk. The removed records are in the .damaged files of {}",
                lostFrom,
                highWatermark - 1,
                followed.topicPartition(),
                leaderId,
                followed.directory());
        partition.meters().broker().disputedTruncations().mark();
        return changed;
    }

    private void refute(long offset) {
        if (!areEpochsRefuted) {
            areEpochsRefuted = true;
            ReplicaMoment.DIVERGENCE_REFUTED.reach();
            log.error(
                    "Ignoring the divergence at offset {} of {} that its leader, broker {}, reports, because both logs have the same records there. The leader-epoch-checkpoint of one of them is wrong; replace that replica. Replication continues",
                    offset,
                    partition.topicPartition(),
                    leaderId);
            partition.meters().broker().disputedTruncations().mark();
        }
    }

    /// A damaged batch counts as different, because it must be fetched again anyway.
    ///
    /// @throws LogFailureException if the disk has failed the read, which proves nothing
    private static boolean contains(PartitionLog followed, BatchId batch) {
        try {
            if (!(followed.read(batch.nextOffset() - 1, 1, ReadBound.LOG_END, true)
                            instanceof LogSlice slice)
                    || slice.isEmpty()) {
                return false;
            }
            try (BatchFileScan scan = slice.scan(BatchFileScan.LOOKUP_CHUNK_BYTES)) {
                return scan.next() && BatchId.of(scan.batch()).equals(batch);
            } finally {
                slice.release();
            }
        } catch (IOException | LogFailureException e) {
            LogFailureException failure =
                    e instanceof LogFailureException known
                            ? known
                            : new LogFailureException(
                                    followed.directory(), "comparison with the leader", e);
            if (!failure.isDamage()) {
                throw failure;
            }
            log.warn(
                    "Failed to compare offset {} of {} with its leader, assuming that they differ: {}",
                    batch.nextOffset() - 1,
                    followed.topicPartition(),
                    e.getMessage());
            return false;
        }
    }
}
