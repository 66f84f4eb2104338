package dev.odradek.log.recover;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.HeaderRules;
import dev.odradek.log.verify.SegmentVisitor;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Corrects the leader epochs from the checkpoint with the epochs in the batch headers that
/// recovery scans. The scan must continue to the end of the log, because a correction drops all
/// later epochs.
final class ScannedEpochs implements SegmentVisitor {
    private final long recoveryPoint;
    private LeaderEpochs epochs;
    private @Nullable EpochEntry first;

    ScannedEpochs(LeaderEpochs checkpointed, long recoveryPoint) {
        this.epochs = checkpointed;
        this.recoveryPoint = recoveryPoint;
    }

    LeaderEpochs current() {
        return epochs;
    }

    /// Returns the leader epoch and offset of the first batch that recovery has compared with the
    /// leader epoch checkpoint, or null if there was none.
    @Nullable EpochEntry first() {
        return first;
    }

    @Override
    public boolean trusts(RecordBatchView header, int position) {
        return true;
    }

    @Override
    public void onBatch(BatchFileScan scan) throws IOException {
        RecordBatchView batch = scan.batch();
        int epoch = batch.partitionLeaderEpoch();
        if (epoch >= 0 && !precedesKnownEpochs(batch.lastOffset()) && !hasDamagedEpoch(scan)) {
            // A batch may begin before the log start offset, where the leader epoch checkpoint has
            // no entry, so compare from its first entry on. A mismatch would drop the later epochs
            // whose records were all removed by compaction.
            long firstOffset = Math.max(batch.baseOffset(), knownFrom());
            if (first == null) {
                first = new EpochEntry(epoch, firstOffset);
            }
            // Compare the leader epoch at the batch's last offset too. The epoch checkpoint may
            // still have an epoch of truncated records that starts inside the batch that replaced
            // them.
            epochs = epochs.confirm(epoch, firstOffset).confirm(epoch, batch.lastOffset());
        }
    }

    boolean agreesWith(Header header) {
        return precedesKnownEpochs(header.baseOffset())
                || epochs.epochForOffset(header.baseOffset()) == header.leaderEpoch();
    }

    /// Whether `offset` is below the first known leader epoch. The checkpoint omits the epochs of
    /// deleted records, so a batch there cannot contradict it. If those records turn out not to be
    /// deleted, [EarlierEpochs] reads their epochs later.
    private boolean precedesKnownEpochs(long offset) {
        return offset < knownFrom();
    }

    private long knownFrom() {
        return epochs.earliest() instanceof EpochEntry earliest
                ? earliest.startOffset()
                : Long.MIN_VALUE;
    }

    /// Whether the leader epoch in the current batch's header is damaged: the batch was flushed,
    /// its epoch is out of order, and the checkpoint agrees with the next batch. Such an epoch must
    /// not replace the checkpoint's entries, which the background scrub of the segments needs to
    /// find and repair the batch.
    private boolean hasDamagedEpoch(BatchFileScan scan) throws IOException {
        long offset = scan.batch().baseOffset();
        int epoch = scan.batch().partitionLeaderEpoch();
        return offset < recoveryPoint
                && epoch != epochs.epochForOffset(offset)
                && scan.headerAt(scan.nextPosition()) instanceof Header next
                && next.baseOffset() > offset
                && agreesWith(next)
                && HeaderRules.isOutlier(
                        epochs.epochForOffset(offset - 1), epoch, next.leaderEpoch());
    }
}
