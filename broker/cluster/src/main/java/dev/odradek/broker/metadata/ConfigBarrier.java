package dev.odradek.broker.metadata;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Tracks whether the latest change of this node's dynamic configs is in effect. [LiveConfig] has
/// the new values first; the rest of the node applies the same image later, and workers update the
/// listeners and their certificates later still. Must be subscribed before [LiveConfig].
public final class ConfigBarrier implements MetadataPublisher.Subscriber {
    /// A worker may hang in DNS, a KDC or a file system. The configs must remain readable then, so
    /// that an operator can revert the change.
    static final long WAIT_MS_MAX = 10_000;

    private final int nodeId;
    private final MetadataPublisher publisher;
    private final Supplier<CompletableFuture<Void>> workers;
    private final TaskQueue timers;
    private volatile CompletableFuture<Void> inEffect = CompletableFuture.completedFuture(null);

    /// @param workers completes when the workers have finished the updates submitted so far
    public ConfigBarrier(
            int nodeId,
            MetadataPublisher publisher,
            Supplier<CompletableFuture<Void>> workers,
            TaskQueue timers) {
        this.nodeId = nodeId;
        this.publisher = publisher;
        this.workers = workers;
        this.timers = timers;
    }

    /// Returns a future that completes when all values that the caller has read from [LiveConfig]
    /// are in effect, or [#WAIT_MS_MAX] after their change. It never fails. May be called on any
    /// thread.
    public CompletableFuture<Void> inEffect() {
        return inEffect;
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (!LiveConfig.changesNode(delta, nodeId)) {
            return;
        }
        var done = new CompletableFuture<Void>();
        ScheduledTask timeout = timers.schedule(WAIT_MS_MAX, () -> done.complete(null));
        inEffect = done;
        var _ =
                publisher
                        .whenApplied(image.provenance().offset())
                        .thenCompose(_ -> workers.get())
                        .handle((_, _) -> {
                            timeout.cancel();
                            return done.complete(null);
                        });
    }
}
