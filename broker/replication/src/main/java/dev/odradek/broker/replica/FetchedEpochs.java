package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;

/// Selects the batches of a fetch response that its sender had as the leader.
///
/// A response is sent from the segment file. If the sender meanwhile becomes a follower and
/// truncates its log, the rest of the response carries its successor's batches (KAFKA-18723).
/// Appended after the old ones, they would hide the divergence, because leaders compare only the
/// last epoch. The batches that are left out are fetched again.
@OwnedBy("the holder of the partition's write lock")
final class FetchedEpochs {
    private int epochMax;
    private int rejectedEpoch = -1;

    FetchedEpochs(int leaderEpoch) {
        this.epochMax = leaderEpoch;
    }

    /// Returns the records before the first batch whose epoch is above the leader's, or below that
    /// of the batch before it.
    ///
    /// If none are left, the next call must be for a request that was sent after this one returned.
    /// Its success proves that the sender still led, so its log does have that epoch, as after the
    /// controllers went back to older metadata.
    ByteBuf acceptable(ByteBuf records) {
        epochMax = Math.max(epochMax, rejectedEpoch);
        var scanner = new BatchScanner().over(records);
        int sizeBytes = 0;
        int previous = -1;
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            int epoch = batch.magic() == BatchLayout.MAGIC ? batch.partitionLeaderEpoch() : -1;
            if (epoch > epochMax || (epoch >= 0 && epoch < previous)) {
                if (sizeBytes == 0) {
                    rejectedEpoch = epoch;
                }
                return records.slice(records.readerIndex(), sizeBytes);
            }
            previous = epoch;
            sizeBytes += batch.sizeBytes();
        }
        return records;
    }
}
