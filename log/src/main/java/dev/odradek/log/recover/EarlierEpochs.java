package dev.odradek.log.recover;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.HeaderRules;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.BatchInspection;
import dev.odradek.log.verify.BatchVisitor;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads from the batch headers the leader epochs of the records that precede the first entry of
/// the leader epoch checkpoint.
///
/// After DeleteRecords, a flush may write the shortened epoch checkpoint before the new log start
/// offset is checkpointed. A crash then brings back records without their epochs. As the leader,
/// this replica would not notice a follower whose log diverges within those records. The same
/// applies if the epoch checkpoint is lost.
final class EarlierEpochs implements BatchVisitor {

    private final long untilOffset;
    private final boolean skipsOldFormats;
    private LeaderEpochs found = LeaderEpochs.EMPTY;
    // A new leader epoch that began with the previous batch. No CRC covers the epoch, so it is
    // accepted only if the next batch's epoch does not show it to be out of order.
    private @Nullable EpochEntry unconfirmed;
    private boolean isDone;

    private EarlierEpochs(long untilOffset, boolean skipsOldFormats) {
        this.skipsOldFormats = skipsOldFormats;
        this.untilOffset = untilOffset;
    }

    /// Returns the `known` leader epochs, preceded by those that the batches from `startOffset` on
    /// have. Adds none if the log begins with messages in an old format, which have no epochs.
    static LeaderEpochs extend(
            LeaderEpochs known, long startOffset, long endOffset, List<Segment> segments)
            throws IOException {
        EpochEntry earliest = known.earliest();
        long knownFrom = earliest == null ? endOffset : earliest.startOffset();
        if (knownFrom <= startOffset) {
            return known;
        }
        return new EarlierEpochs(knownFrom, false).scan(startOffset, segments).followedBy(known);
    }

    /// Returns the leader epochs of the batches below `untilOffset`, starting with the segment that
    /// contains `fromOffset`. Skips messages in old formats, which have no epochs.
    static LeaderEpochs read(long fromOffset, long untilOffset, List<Segment> segments)
            throws IOException {
        return new EarlierEpochs(untilOffset, true).scan(fromOffset, segments);
    }

    private LeaderEpochs scan(long fromOffset, List<Segment> segments) throws IOException {
        for (int i = 0; i < segments.size() && !isDone; i++) {
            Segment segment = segments.get(i);
            long nextBaseOffset =
                    i + 1 < segments.size()
                            ? segments.get(i + 1).baseOffset()
                            : SegmentExtent.UNKNOWN_END;
            if (nextBaseOffset > fromOffset && segment.baseOffset() < untilOffset) {
                new BatchInspection(SegmentExtent.of(segment, nextBaseOffset), this)
                        .finish(segment, BatchFileScan.SCAN_CHUNK_BYTES);
            }
        }
        return withUnconfirmed();
    }

    @Override
    public boolean trusts(RecordBatchView header, int position) {
        return true;
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public void onBatch(RecordBatchView batch, int position) {
        int epoch = batch.partitionLeaderEpoch();
        // Stop if the log begins in an old message format. Such messages have no epochs, so they
        // would be read in vain after every crash.
        isDone =
                batch.baseOffset() >= untilOffset
                        || (epoch < 0
                                && !skipsOldFormats
                                && found.isEmpty()
                                && unconfirmed == null);
        if (!isDone && epoch >= 0) {
            onEpoch(epoch, batch.baseOffset());
        }
    }

    private void onEpoch(int epoch, long offset) {
        if (unconfirmed != null
                && !HeaderRules.isOutlier(found.latestEpoch(), unconfirmed.epoch(), epoch)) {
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
