package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Delays a task until this broker's metadata image includes everything that was committed when the
/// task was submitted.
///
/// The catalog does not fence its writers. A broker whose image is stale may believe that it still
/// leads a partition, or that a new topic does not exist, and would delete segments that others
/// need. It therefore selects the segments first, passes this barrier, and then checks the image.
@OwnedBy("the tier queue")
final class MetadataBarrier {
    /// Each round costs a metadata record, so tasks that arrive within this time share one.
    private static final long ROUND_INTERVAL_MS_MAX = 5_000;

    private final TierQueue queue;
    private final CopySettings settings;
    private final Supplier<CompletableFuture<Void>> catchUp;
    private List<Runnable> waiting = new ArrayList<>();
    private boolean isInRound;

    /// @param catchUp completes when the image includes everything committed before the call
    MetadataBarrier(
            TierQueue queue, CopySettings settings, Supplier<CompletableFuture<Void>> catchUp) {
        this.queue = queue;
        this.settings = settings;
        this.catchUp = catchUp;
    }

    void afterCatchUp(Runnable task) {
        waiting.add(task);
        if (!isInRound) {
            isInRound = true;
            queue.execute(this::startRound);
        }
    }

    private void startRound() {
        isInRound = !waiting.isEmpty();
        if (!isInRound) {
            return;
        }
        List<Runnable> tasks = waiting;
        waiting = new ArrayList<>();
        queue.retry(
                "confirming the cluster metadata before a deletion",
                "remote segments",
                () -> true,
                catchUp,
                _ -> {
                    tasks.forEach(queue::execute);
                    queue.schedule(
                            Math.min(settings.intervalMs(), ROUND_INTERVAL_MS_MAX),
                            this::startRound);
                });
    }
}
