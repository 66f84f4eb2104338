package dev.odradek.log.producer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The changes that an append makes to the producer state, held back until the append has
/// succeeded.
public final class ProducerUpdate {
    final Map<Long, ProducerAppend> appends = new HashMap<>(2);
    final List<CompletedTransaction> completed = new ArrayList<>(1);
    final List<TransactionalBatch> transactional = new ArrayList<>();

    /// A batch that may end the verification of its producer.
    record TransactionalBatch(
            long producerId, short epoch, boolean isMarker, boolean isFromCoordinator) {}

    ProducerUpdate() {}

    /// Returns the number of transactions that the append aborts.
    public int abortedCount() {
        int count = 0;
        for (CompletedTransaction transaction : completed) {
            count += transaction.aborted() ? 1 : 0;
        }
        return count;
    }
}
