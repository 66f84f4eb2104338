package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.simulation.invariant.DeletedPrefix;
import dev.odradek.broker.simulation.invariant.LogBranches;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.StoredSegments;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.RecordBatchView;
import java.util.stream.LongStream;

/// The observed state of one tiered partition on all its replicas, and the invariants about its
/// offsets.
public final class ObservedPartition {
    public static final NamedInvariant COMMITTED_READABLE =
            NamedInvariant.of("CommittedRecordsReadable");

    // A batch of one record, with the frame of a compression codec.
    private static final int BYTES_PER_OFFSET_MAX = 110;

    final RemotePartitionId id;
    final LogBranches branches = new LogBranches();
    // After a loss, outdated until settleOn is called.
    CommittedLog committed = new CommittedLog();
    private final TierPlan plan;
    private final StoredSegments stored;
    // The highest offsets that any replica has had.
    private long logStart;
    private long localStart;
    // Unlike logStart, this includes the branches that were lost.
    private long logStartOfAnyBranch;
    // The offset before which the operator has given up the records.
    private long discardedBefore;
    // An upper bound of the bytes that any replica has received, including uncommitted ones.
    private long receivedBytes;
    private boolean isTopicDeleted;
    private int losses;
    private boolean isUnsettled;
    private boolean isObserved = true;

    ObservedPartition(RemotePartitionId id, TierPlan plan, StoredSegments stored) {
        this.id = id;
        this.plan = plan;
        this.stored = stored;
    }

    /// Returns the offset from which all committed records must be readable. A replica may still
    /// report a lower log start offset, because the replicas do not agree on it at once.
    long retainedFrom() {
        // A request may have discarded the records of another branch.
        return hasLost() ? logStart : Math.max(logStart, discardedBefore);
    }

    /// Like [#retainedFrom], with a request that this log has applied.
    long retainedIn(PartitionLog log) {
        return Math.max(retainedFrom(), Math.min(discardedBefore, log.logStartOffset()));
    }

    /// Records a DeleteRecords request.
    void onDeleteRecords(long offset) {
        discardedBefore = Math.max(discardedBefore, offset);
    }

    /// Records that a replica runs with tiering disabled, which gives up all remote records.
    void onTieringDisabled() {
        discardedBefore = Math.max(discardedBefore, stored.end(id));
    }

    void onTopicDeleted() {
        isTopicDeleted = true;
    }

    boolean isTopicDeleted() {
        return isTopicDeleted;
    }

    /// @param count the number of permitted losses of committed records so far
    void onLosses(int count) {
        isUnsettled |= count > losses;
        losses = count;
    }

    boolean hasLost() {
        return losses > 0;
    }

    /// Whether [#committed] and [#retainedFrom] determine what brokers must respond.
    boolean isPredictable() {
        return isObserved && !isTopicDeleted && !Exemption.FORKED_TIERED_LOG.appliesIf(isUnsettled);
    }

    /// Notes that [#committed] and [#retainedFrom] no longer follow the log.
    void endObservation() {
        isObserved = false;
    }

    /// Takes the branch of the last leader, from its log start on, as the committed log.
    ///
    /// @throws ViolationException if the leader's epochs select no branch
    void settleOn(PartitionLog leader) {
        committed = new CommittedLog();
        logStart = leader.logStartOffset();
        for (long offset = logStart;
                offset < leader.highWatermark();
                offset = committed.endOffset()) {
            RecordBatchView batch = branches.find(leader.epochs().epochForOffset(offset), offset);
            if (batch == null) {
                throw new ViolationException(
                        ReplicaStateCheck.EPOCHS_MATCH,
                        "%s has %s, but that epoch never had offset %d",
                        leader,
                        leader.epochs(),
                        offset);
            }
            committed.append(batch);
        }
        isUnsettled = false;
    }

    void onAppend(PartitionLog log) {
        long uncommitted = log.logEndOffset() - log.highWatermark();
        receivedBytes =
                Math.max(
                        receivedBytes,
                        committed.bytesBefore(log.highWatermark())
                                + uncommitted * BYTES_PER_OFFSET_MAX);
    }

    /// Checks that each record that a replica has dropped from its log was due. After a loss, it
    /// must have been due on some branch, because the replica's epochs no longer tell its own.
    ///
    /// @param nowMs the latest wall-clock time that any broker has had
    /// @param unknownAfterMs the true time if the catalog may lack timestamps, or else the maximum
    void checkExpired(ClusterNode node, long offset, long nowMs, long unknownAfterMs) {
        long from = hasLost() ? Math.max(logStartOfAnyBranch, discardedBefore) : retainedFrom();
        for (long dropped = from; dropped < offset; dropped++) {
            ViolationException.check(
                    isExcess(dropped)
                            || timestampsAt(dropped)
                                    .anyMatch(each -> isOld(each, nowMs, unknownAfterMs)),
                    DeletedPrefix.LOG_START_JUSTIFIED,
                    "%s moved the log start of %s from %d to %d, although no retention limit or request covers offset %d",
                    node,
                    id,
                    from,
                    offset,
                    dropped);
        }
    }

    private boolean isExcess(long offset) {
        return plan.retentionBytes() != TierPlan.UNLIMITED
                && bytesAfter(offset) >= plan.retentionBytes();
    }

    /// Returns an upper bound of the bytes that any replica has after the batch at an offset.
    private long bytesAfter(long offset) {
        return hasLost()
                ? branches.all()
                        .filter(batch -> batch.baseOffset() > offset)
                        .mapToLong(RecordBatchView::sizeBytes)
                        .sum()
                : receivedBytes - committed.bytesBefore(committed.at(offset).nextOffset);
    }

    private LongStream timestampsAt(long offset) {
        return hasLost()
                ? branches.at(offset).mapToLong(RecordBatchView::maxTimestamp)
                : LongStream.of(committed.at(offset).timestampMs);
    }

    private boolean isOld(long timestampMs, long nowMs, long unknownAfterMs) {
        return plan.retentionMs() != TierPlan.UNLIMITED
                && (nowMs - timestampMs >= plan.retentionMs()
                        || Exemption.FUTURE_TIMESTAMP_UNLISTED.appliesIf(
                                timestampMs > unknownAfterMs));
    }

    void onLogStart(long offset) {
        logStartOfAnyBranch = Math.max(logStartOfAnyBranch, offset);
        logStart = Math.max(logStart, offset);
    }

    /// Whether retention or a request covers a finished copy.
    boolean mayDelete(RemoteSegment segment, long atMs) {
        return isTopicDeleted
                || segment.endOffset() < Math.max(logStartOfAnyBranch, discardedBefore)
                || (plan.retentionMs() != TierPlan.UNLIMITED
                        && atMs - segment.maxTimestampMs() >= plan.retentionMs());
    }

    /// Whether a copy of this partition was deleted from the store, and rightly so.
    boolean wasDeleted(RemoteSegment copy, long nowMs) {
        return copy.partition().equals(id) && stored.isDeleted(copy) && mayDelete(copy, nowMs);
    }

    void onLocalStart(long offset) {
        localStart = Math.max(localStart, offset);
    }

    /// Checks that the store has all records that some replica no longer has locally.
    void checkStored() {
        long missing = stored.firstMissing(id, retainedFrom());
        ViolationException.check(
                missing >= localStart
                        || isTopicDeleted
                        || Exemption.FORKED_TIERED_LOG.appliesIf(hasLost()),
                COMMITTED_READABLE,
                "offset %d of %s is not in the store, although the log starts at %d and the local log of a replica at %d",
                missing,
                id,
                logStart,
                localStart);
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
