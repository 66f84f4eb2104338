package dev.odradek.broker.client;

import dev.odradek.wire.message.FetchResponse.AbortedTransaction;
import dev.odradek.wire.record.RecordBatchView;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the batches of aborted transactions in a fetched partition, as a `read_committed` consumer
/// does. Not thread-safe.
public final class AbortedBatches {
    private final PriorityQueue<AbortedTransaction> upcoming =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    private final Set<Long> abortingProducers = new HashSet<>();

    /// @param transactions those that the response lists, in any order
    public AbortedBatches(@Nullable List<AbortedTransaction> transactions) {
        if (transactions != null) {
            upcoming.addAll(transactions);
        }
    }

    /// Returns whether the next batch has aborted records. Must be called for every batch in order,
    /// including control batches.
    public boolean isNextAborted(RecordBatchView batch) {
        while (!upcoming.isEmpty() && upcoming.element().firstOffset() <= batch.baseOffset()) {
            abortingProducers.add(upcoming.remove().producerId());
        }
        if (!batch.isTransactional() || abortingProducers.isEmpty()) {
            return false;
        }
        if (batch.isControl()) {
            abortingProducers.remove(batch.producerId());
        }
        return abortingProducers.contains(batch.producerId());
    }
}
