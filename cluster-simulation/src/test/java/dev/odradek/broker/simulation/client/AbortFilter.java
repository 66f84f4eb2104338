package dev.odradek.broker.simulation.client;

import dev.odradek.wire.message.FetchResponse.AbortedTransaction;
import dev.odradek.wire.record.RecordBatchView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Drops the batches of aborted transactions from one fetch response, as a consumer does.
public final class AbortFilter {
    // The first offsets of the aborted transactions that have not ended yet, by producer ID.
    private final Map<Long, TreeSet<Long>> aborted = new HashMap<>();

    public AbortFilter(@Nullable List<AbortedTransaction> transactions) {
        for (AbortedTransaction each :
                transactions == null ? List.<AbortedTransaction>of() : transactions) {
            aborted.computeIfAbsent(each.producerId(), _ -> new TreeSet<>())
                    .add(each.firstOffset());
        }
    }

    /// Whether the application receives the records of the next batch of the response.
    public boolean isVisible(RecordBatchView batch) {
        TreeSet<Long> begun = aborted.getOrDefault(batch.producerId(), new TreeSet<>());
        if (batch.isControl()) {
            // The transaction ends here, whether it was committed or aborted.
            begun.headSet(batch.lastOffset()).clear();
            return false;
        }
        return !batch.isTransactional() || begun.floor(batch.lastOffset()) == null;
    }
}
