package dev.odradek.broker.request.log;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.DelayedRequestCounter;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.Partition;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// The searches of one ListOffsets request that wait for remote storage (KIP-1075). No thread waits
/// with them. A search that exceeds the timeout fails only its own partition.
///
/// Thread-safe.
final class DelayedListOffsets {
    private static final OffsetQuery TIMED_OUT =
            new OffsetQuery.Failed(ErrorCode.REQUEST_TIMED_OUT);

    private final Queue<Search> pending = new ConcurrentLinkedQueue<>();

    private record Search(
            Partition partition,
            CompletableFuture<OffsetQuery> result,
            Consumer<OffsetQuery> onResult) {}

    /// Adds a search. Its result is passed to `onResult` at once if it is complete, and otherwise
    /// just before the response is sent.
    void add(
            Partition partition,
            CompletableFuture<OffsetQuery> result,
            Consumer<OffsetQuery> onResult) {
        if (result.isDone()) {
            onResult.accept(result.resultNow());
        } else {
            pending.add(new Search(partition, result, onResult));
        }
    }

    /// Runs `respond` once all searches have completed or timed out. Called once, after the last
    /// [#add].
    ///
    /// @param requestTimeoutMs the timeout of the request, or 0 to use the broker's
    void whenComplete(TaskQueue timers, int requestTimeoutMs, Runnable respond) {
        if (pending.isEmpty()) {
            respond.run();
            return;
        }
        List<Search> searches = List.copyOf(pending);
        Partition any = searches.getFirst().partition();
        DelayedRequestCounter waiting = any.meters().broker().remoteSearches();
        waiting.begin(searches.size());
        long timeoutMs =
                requestTimeoutMs > 0 ? requestTimeoutMs : any.remote().lookups().searchTimeoutMs();
        ScheduledTask timer =
                timers.schedule(timeoutMs, () -> searches.forEach(DelayedListOffsets::expire));
        var _ =
                CompletableFuture.allOf(
                                searches.stream()
                                        .map(Search::result)
                                        .toArray(CompletableFuture<?>[]::new))
                        .thenRun(() -> {
                            timer.cancel();
                            waiting.end(searches.size());
                            searches.forEach(search ->
                                    search.onResult().accept(search.result().resultNow()));
                            respond.run();
                        });
    }

    private static void expire(Search search) {
        if (search.result().complete(TIMED_OUT)) {
            Partition partition = search.partition();
            partition.meters().broker().expiredRemoteSearches().mark(partition.topicPartition());
        }
    }
}
