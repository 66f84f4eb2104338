package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.StoredSegments;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;

/// The observed state of one tiered partition on all its replicas, and the invariants about its
/// offsets.
public final class ObservedPartition {
    public static final NamedInvariant COMMITTED_READABLE =
            NamedInvariant.of("CommittedRecordsReadable");
    public static final NamedInvariant LOG_START_JUSTIFIED = NamedInvariant.of("LogStartJustified");

    // A batch of one record, or a marker.
    private static final int BYTES_PER_OFFSET_MAX = 80;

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
        return !isTopicDeleted && !Exemption.FORKED_TIERED_LOG.appliesIf(isUnsettled);
    }

    /// Takes the branch of the last leader as the committed log.
    void settleOn(PartitionLog leader) {
        ViolationException.check(
                leader.logStartOffset() == 0
                        || plan.retentionMs() != TierPlan.UNLIMITED
                        || plan.retentionBytes() != TierPlan.UNLIMITED
                        || discardedBefore > 0,
                LOG_START_JUSTIFIED,
                "%s has lost its first records, although no retention limit or request covers them",
                leader);
        committed = branches.branchOf(leader);
        logStart = leader.logStartOffset();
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

    /// Checks that each record that a replica has dropped from its log was due.
    ///
    /// @param nowMs the latest wall-clock time that any broker has had
    /// @param unknownAfterMs the true time if the catalog may lack timestamps, or else the maximum
    void checkExpired(ClusterNode node, long offset, long nowMs, long unknownAfterMs) {
        long from = retainedFrom();
        for (CommittedLog.Batch batch : committed.between(from, offset)) {
            boolean isOld =
                    plan.retentionMs() != TierPlan.UNLIMITED
                            && (nowMs - batch.timestampMs >= plan.retentionMs()
                                    || Exemption.FUTURE_TIMESTAMP_UNLISTED.appliesIf(
                                            batch.timestampMs > unknownAfterMs));
            boolean isExcess =
                    plan.retentionBytes() != TierPlan.UNLIMITED
                            && receivedBytes - committed.bytesBefore(batch.nextOffset)
                                    >= plan.retentionBytes();
            ViolationException.check(
                    isOld || isExcess,
                    LOG_START_JUSTIFIED,
                    "%s moved the log start of %s from %d to %d, although no retention limit or request covers %s",
                    node,
                    id,
                    from,
                    offset,
                    batch);
        }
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
