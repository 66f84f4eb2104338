package dev.odradek.broker.registry.topic;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.PauseDetector;
import dev.odradek.broker.node.NodeContext;
import org.jspecify.annotations.Nullable;

/// Decides whether this broker would know of a new leader of the topic. A deposed leader keeps
/// responding with its old log end, so a sync counts only while the broker's metadata is current.
@OwnedBy("the registry's queue")
final class Freshness {
    /// The time that a process needs after a pause to notice what it has missed.
    private static final long AFTER_PAUSE_MS = 500;

    private final NodeContext node;
    private final TaskQueue queue;
    private final PauseDetector pauses = new PauseDetector();
    private final UnappliedMetadata lag;

    Freshness(NodeContext node, TaskQueue queue) {
        this.node = node;
        this.queue = queue;
        this.lag = new UnappliedMetadata(() -> node.metadata().quorum().catchUpOffset());
        queue.execute(this::tick);
    }

    private void tick() {
        var _ = pauses.onRun(node.clock().monotonicMs());
        var _ = queue.schedule(PauseDetector.INTERVAL_MS, this::tick);
    }

    /// Notes that the registry has applied the metadata record at `offset`.
    void onApplied(long offset) {
        lag.onApplied(offset);
    }

    /// Returns why the metadata may be out of date, or null.
    @Nullable String doubt() {
        if (interruption() instanceof String reason) {
            lag.onInterrupted();
            return reason;
        }
        return lag.isBehind() ? "this broker is catching up with the cluster's metadata" : null;
    }

    private @Nullable String interruption() {
        if (node.metadata().quorum().leaderlessMs() > 0
                || node.stalls().metadata().stall() != null) {
            return "this broker does not receive metadata from a controller";
        }
        return pauses.onRun(node.clock().monotonicMs()) < AFTER_PAUSE_MS
                ? "this broker has just started or was paused"
                : null;
    }
}
