package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Routes searches to the queues of their sources, and sends the requests.
@OwnedBy("the queue of ConsumerLags")
final class ReadQueues {
    /// If the budget does not suffice for all, stuck groups and large lags are served first.
    private static final Comparator<UnreadRecordSearch> PRIORITY =
            Comparator.comparing(UnreadRecordSearch::isRepeated)
                    .thenComparingLong(UnreadRecordSearch::remainingOffsets)
                    .reversed();

    private final LagSources sources;
    private final TaskQueue owner;
    private final Clock clock;
    private final Runnable onProgress;
    private final Map<ReadSource, ReadQueue> queues = new HashMap<>();
    private final Map<ReadSource.Kind, LagReadBudget> budgets =
            new EnumMap<>(ReadSource.Kind.class);

    /// @param onProgress called after each response
    ReadQueues(LagSources sources, TaskQueue owner, Clock clock, Runnable onProgress) {
        this.sources = sources;
        this.owner = owner;
        this.clock = clock;
        this.onProgress = onProgress;
    }

    /// Queues searches that need a read, except those whose source is overdue.
    void add(List<UnreadRecordSearch> searches) {
        long nowMs = clock.monotonicMs();
        var changed = new LinkedHashSet<ReadQueue>();
        for (UnreadRecordSearch search : searches.stream().sorted(PRIORITY).toList()) {
            ReadQueue queue = queues.computeIfAbsent(search.source(), this::newQueue);
            if (!queue.isOverdue(nowMs)) {
                queue.add(search);
                changed.add(queue);
            }
        }
        changed.forEach(this::send);
    }

    private ReadQueue newQueue(ReadSource source) {
        return new ReadQueue(source, budgets.computeIfAbsent(source.kind(), LagReadBudget::of));
    }

    private void send(ReadQueue queue) {
        List<RecordRead> reads = queue.nextRequest(clock);
        if (!reads.isEmpty()) {
            sources.read(
                    queue.source(),
                    reads,
                    response -> owner.tryExecute(() -> onResponse(queue, reads, response)));
        }
    }

    private void onResponse(
            ReadQueue queue, List<RecordRead> reads, Supplier<LagSources.Response> decoder) {
        var response = LagSources.Response.failed(reads, 0);
        try {
            response = decoder.get();
        } finally {
            // Even a bug in decoding must not leave the request in flight forever.
            add(queue.onResponse(response, clock));
            send(queue);
            onProgress.run();
        }
    }
}
