package dev.odradek.log.producer;

import java.util.LongSummaryStatistics;

/// Reads the open transactions from the content of a producer snapshot.
public final class SnapshotTransactions {
    private SnapshotTransactions() {}

    /// Returns an offset below which no transaction is open in the snapshot.
    ///
    /// @return 0 if the snapshot is corrupt or empty. An empty one proves nothing, because it may
    ///   stand in for a snapshot that was lost
    public static long decidedBelow(byte[] snapshot) {
        var offsets = new LongSummaryStatistics();
        boolean isValid =
                ProducerSnapshot.decode(
                        snapshot,
                        entry -> {
                            long firstOffset = entry.transactionFirstOffset();
                            offsets.accept(firstOffset < 0 ? Long.MAX_VALUE : firstOffset);
                        });
        return isValid && offsets.getCount() > 0 ? offsets.getMin() : 0;
    }
}
