package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// Selects the batches of a fetch response that are certain to continue the follower's log.
///
/// A response that is sent with `sendfile` refers to the page cache until it is read. If the sender
/// meanwhile becomes a follower and truncates its log, any uncommitted batch of the response may be
/// replaced by one of another leader, with an earlier or a later epoch (KAFKA-18723). A mixture of
/// both would hide the divergence, because leaders compare only the last epoch. Ascending epochs
/// are no proof: if the sender's epochs `0 1 1 3` become `0 2 2`, a follower could store `0 1 2`.
///
/// A batch is therefore accepted only if it has the same predecessor as in the log of its writer.
/// By induction, the follower's log is then a prefix of one leader's log, which its last epoch
/// identifies. Each of these conditions proves that:
///
/// 1. The predecessor has the same epoch, so one leader wrote both.
/// 2. The predecessor is committed, so it is in the log of every later leader.
/// 3. The batch has the sender's own epoch, so it is no replacement, and neither is the
///    predecessor.
/// 4. An earlier response was cut at this batch. The success of a later request shows that the
///    sender still led when that response was read, so nothing in it was replaced.
///
/// The last condition costs a round trip. It also admits epochs that are out of order, as after the
/// controllers went back to older metadata.
///
/// A partly replaced batch fails its CRC, unless only its offset and epoch were replaced. No
/// follower can detect that, and an unclean election breaks the second condition. An Odradek sender
/// prevents both: see [dev.odradek.log.segment.Segment#onZeroCopy].
///
/// No CRC covers the base offset either. A batch that skips offsets beyond the high watermark is
/// therefore also fetched again, because compaction cannot have made that gap.
@OwnedBy("the holder of the partition's write lock")
final class FetchedEpochs {
    final int leaderEpoch;
    // The offset after the last accepted batch that may be a replacement.
    private long doubtfulUntil = Long.MIN_VALUE;
    // The batch at which a response was last cut.
    private @Nullable EpochEntry deferred;
    // The last deferred batch that arrived again. A log that starts within it is restarted, and
    // then passes the same response a second time.
    private @Nullable EpochEntry confirmed;

    FetchedEpochs(int leaderEpoch) {
        this.leaderEpoch = leaderEpoch;
    }

    /// Notes that the sender has accepted a request for the current end of the log.
    void onEndValidated() {
        doubtfulUntil = Long.MIN_VALUE;
    }

    /// Returns the records before the first batch that must be fetched again. If there is such a
    /// batch, the next call must be for a request that was sent after this one returned.
    ///
    /// @param lastEpoch the epoch of the follower's last record, or -1
    /// @param highWatermark from the same response
    /// @param isMirror whether uncommitted gaps are normal, because a copier writes them
    ByteBuf acceptable(
            ByteBuf records, long endOffset, int lastEpoch, long highWatermark, boolean isMirror) {
        var scanner = new BatchScanner().over(records);
        int sizeBytes = 0;
        int previous = lastEpoch;
        long nextOffset = endOffset;
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            int epoch = batch.magic() == BatchLayout.MAGIC ? batch.partitionLeaderEpoch() : -1;
            boolean hasDoubtfulEpoch =
                    epoch != previous && !mayBegin(epoch, previous, nextOffset, highWatermark);
            boolean hasDoubtfulOffset =
                    !isMirror && batch.baseOffset() > Math.max(nextOffset, highWatermark);
            if (epoch >= 0 && (hasDoubtfulEpoch || hasDoubtfulOffset)) {
                var start = new EpochEntry(epoch, batch.baseOffset());
                if (sizeBytes > 0 || !(start.equals(deferred) || start.equals(confirmed))) {
                    deferred = start;
                    return records.slice(records.readerIndex(), sizeBytes);
                }
                confirmed = start;
            }
            previous = epoch;
            nextOffset = batch.nextOffset();
            if (epoch != leaderEpoch) {
                doubtfulUntil = nextOffset;
            }
            sizeBytes += batch.sizeBytes();
        }
        return records;
    }

    /// Whether the second or third condition lets `epoch` follow the records below `offset`.
    private boolean mayBegin(int epoch, int previous, long offset, long highWatermark) {
        return epoch > previous
                && epoch <= leaderEpoch
                && (offset <= highWatermark
                        || (epoch == leaderEpoch && doubtfulUntil <= highWatermark));
    }
}
