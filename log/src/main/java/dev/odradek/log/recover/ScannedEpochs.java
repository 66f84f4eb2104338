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

/// Corrects the checkpointed leader epochs with the batches of a scan that reaches the end of the
/// log.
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

    /// Returns the epoch and offset of the first batch that was compared, or null.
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
            // A batch may begin before the log start. Taking that for a conflict would drop the
            // later epochs whose records were all compacted.
            long firstOffset = Math.max(batch.baseOffset(), knownFrom());
            if (first == null) {
                first = new EpochEntry(epoch, firstOffset);
            }
            // An epoch of truncated records may start inside the batch that replaced them.
            epochs = epochs.confirm(epoch, firstOffset).confirm(epoch, batch.lastOffset());
        }
    }

    boolean agreesWith(Header header) {
        return precedesKnownEpochs(header.baseOffset())
                || epochs.epochForOffset(header.baseOffset()) == header.leaderEpoch();
    }

    /// The checkpoint omits the epochs of deleted records, so their batches cannot contradict it.
    /// [EarlierEpochs] reads those that turn out not to be deleted.
    private boolean precedesKnownEpochs(long offset) {
        return offset < knownFrom();
    }

    private long knownFrom() {
        return epochs.earliest() instanceof EpochEntry earliest
                ? earliest.startOffset()
                : Long.MIN_VALUE;
    }

    /// Whether the epoch of the current batch is out of order, while the checkpoint agrees with the
    /// next batch. It must not replace the entries that the scrub needs to find and repair it.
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
