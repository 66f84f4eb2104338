package dev.odradek.log.recover;

import dev.odradek.base.disk.FileLease;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;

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
        LeaderEpochs all = earlier.found;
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
                int epoch = batch.magic() == BatchLayout.MAGIC ? batch.partitionLeaderEpoch() : -1;
                if (epoch < 0 && found.isEmpty()) {
                    // Old message formats have no epochs, and would be read in vain after every
                    // crash.
                    return false;
                }
                if (epoch > found.latestEpoch() && !isContradicted(epoch, scan)) {
                    found = found.assign(epoch, batch.baseOffset());
                }
            }
            return true;
        } finally {
            lease.release();
        }
    }

    /// Whether the next batch fits the earlier epochs, but not that of the current batch, which no
    /// CRC covers.
    private boolean isContradicted(int epoch, BatchFileScan scan) throws IOException {
        return scan.headerAt(scan.nextPosition()) instanceof Header next
                && next.leaderEpoch() >= found.latestEpoch()
                && next.leaderEpoch() < epoch;
    }
}
