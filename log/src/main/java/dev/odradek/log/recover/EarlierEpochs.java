package dev.odradek.log.recover;

import dev.odradek.base.disk.FileLease;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the leader epochs of the records that precede the first known epoch.
///
/// After DeleteRecords, a flush may write the shortened epochs before the new log start offset is
/// checkpointed. A crash then brings back records without their epochs, and as the leader, this
/// replica would not notice a follower that diverges among them. The same applies if the epoch
/// checkpoint is lost.
final class EarlierEpochs {
    private final HandleCache handles;
    private final long untilOffset;
    private LeaderEpochs found = LeaderEpochs.EMPTY;
    // The epoch that the previous batch starts, unless the next batch contradicts it.
    private @Nullable EpochEntry unconfirmed;

    private EarlierEpochs(HandleCache handles, long untilOffset) {
        this.handles = handles;
        this.untilOffset = untilOffset;
    }

    /// Returns `known`, extended back to `startOffset` as far as the segments have epochs.
    static LeaderEpochs extend(
            LeaderEpochs known,
            long startOffset,
            long endOffset,
            List<Segment> segments,
            HandleCache handles)
            throws IOException {
        EpochEntry earliest = known.earliest();
        long knownFrom = earliest == null ? endOffset : earliest.startOffset();
        if (knownFrom <= startOffset) {
            return known;
        }
        var earlier = new EarlierEpochs(handles, knownFrom);
        for (int i = 0; i < segments.size(); i++) {
            boolean isDeleted =
                    i + 1 < segments.size() && segments.get(i + 1).baseOffset() <= startOffset;
            if (!isDeleted && !earlier.read(segments.get(i))) {
                break;
            }
        }
        LeaderEpochs all = earlier.withUnconfirmed();
        for (EpochEntry entry : known.entries()) {
            all = all.assign(entry.epoch(), entry.startOffset());
        }
        return all;
    }

    /// @return whether the next segment must be read too
    private boolean read(Segment segment) throws IOException {
        if (segment.baseOffset() >= untilOffset) {
            return false;
        }
        FileLease lease = handles.leaseExisting(segment.logFile());
        try (var scan =
                segment.scan(lease, 0, segment.sizeBytes(), BatchFileScan.SCAN_CHUNK_BYTES)) {
            while (scan.nextAroundDamage()) {
                RecordBatchView batch = scan.batch();
                if (batch.baseOffset() >= untilOffset) {
                    return false;
                }
                int epoch = batch.partitionLeaderEpoch();
                if (epoch < 0 && found.isEmpty() && unconfirmed == null) {
                    // Old message formats have no epochs, and would be read in vain after every
                    // crash.
                    return false;
                }
                if (epoch >= 0) {
                    onBatch(epoch, batch.baseOffset());
                }
            }
            return true;
        } finally {
            lease.release();
        }
    }

    private void onBatch(int epoch, long offset) {
        if (unconfirmed != null
                && !RecoveredEpochs.isOutlier(found.latestEpoch(), unconfirmed.epoch(), epoch)) {
            found = withUnconfirmed();
        }
        unconfirmed = epoch > found.latestEpoch() ? new EpochEntry(epoch, offset) : null;
    }

    private LeaderEpochs withUnconfirmed() {
        return unconfirmed == null
                ? found
                : found.assign(unconfirmed.epoch(), unconfirmed.startOffset());
    }
}
