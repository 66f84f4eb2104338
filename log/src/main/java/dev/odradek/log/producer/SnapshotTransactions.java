package dev.odradek.log.producer;

import java.util.List;

/// Reads the open transactions from the content of a producer snapshot.
public final class SnapshotTransactions {
    private SnapshotTransactions() {}

    /// Returns an offset below which no transaction is open in the snapshot.
    ///
    /// @return 0 if the snapshot is corrupt or empty. An empty one proves nothing, because it may
    ///   stand in for a snapshot that was lost
    public static long decidedBelow(byte[] snapshot) {
        List<ProducerEntry> entries = ProducerSnapshot.decode(snapshot);
        if (entries == null || entries.isEmpty()) {
            return 0;
        }
        return entries.stream()
                .mapToLong(ProducerEntry::transactionFirstOffset)
                .filter(firstOffset -> firstOffset >= 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
