package dev.odradek.broker.fetch;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Calls a custom `replica.selector.class` on worker threads, because it may block. Each consumer
/// fetch has a [ReplicaSelection].
///
/// A fetch that has waited [#TIMEOUT_MS] for the plug-in is served by the leader. While there are
/// as many overdue calls as threads, new fetches do not wait at all, which also bounds the queue.
///
/// Thread-safe.
public final class CustomReplicaSelector implements AutoCloseable {
    static final long TIMEOUT_MS = 1_000;

    private static final int FIRST_VERSION_WITH_PREFERRED_REPLICA = 11;

    private final RateLimitedLog timeouts =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(CustomReplicaSelector.class));
    private final ReplicaSelectorPlugin plugin;
    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final IntSupplier threads;
    private final WorkerPool workers;
    private final AtomicInteger overdue = new AtomicInteger();

    /// @param threads the maximum number of concurrent calls to the plug-in
    public CustomReplicaSelector(
            ReplicaSelectorPlugin plugin,
            int brokerId,
            Supplier<ClusterImage> image,
            Tasks tasks,
            IntSupplier threads) {
        this.plugin = plugin;
        this.brokerId = brokerId;
        this.image = image;
        this.threads = threads;
        this.workers = tasks.pool("replica-selector", threads);
    }

    /// Returns the selection for a fetch, or null if the plug-in is not to be called for it.
    public @Nullable ReplicaSelection begin(RequestContext consumer, String rack) {
        // The console always reads from leaders, and would show no records if it were redirected.
        boolean followsRedirects =
                consumer.apiVersion() >= FIRST_VERSION_WITH_PREFERRED_REPLICA
                        && !ChannelNames.isConsoleFetch(consumer.clientId());
        return followsRedirects && overdue.get() < threads.getAsInt()
                ? new ReplicaSelection(this, consumer, rack)
                : null;
    }

    /// Runs `work` on a worker, and then `onEnd` on `loop`, with whether `work` completed in time.
    /// Called on that loop.
    void call(TaskQueue loop, Runnable work, Consumer<Boolean> onEnd) {
        var hasEnded = new AtomicBoolean();
        ScheduledTask timeout =
                loop.schedule(
                        TIMEOUT_MS,
                        () -> {
                            if (hasEnded.compareAndSet(false, true)) {
                                overdue.incrementAndGet();
                                timeouts.warn(
                                        "replica.selector.class did not select a replica within "
                                                + TIMEOUT_MS
                                                + " ms, so consumers read from the leader until"
                                                + " it responds again");
                                onEnd.accept(false);
                            }
                        });
        workers.tryExecute(() -> {
            try {
                work.run();
            } finally {
                if (hasEnded.compareAndSet(false, true)) {
                    loop.tryExecute(() -> {
                        timeout.cancel();
                        onEnd.accept(true);
                    });
                } else {
                    overdue.decrementAndGet();
                }
            }
        });
    }

    /// Calls the plug-in, on a worker.
    ///
    /// @return the broker ID of a follower, or [ReplicaSelector#NONE]
    int select(RequestContext consumer, String rack, Partition partition, long offset) {
        String listener = consumer.listener();
        var followers =
                partition.inSyncFollowersAt(offset).stream()
                        .map(each ->
                                replica(
                                        listener,
                                        each.brokerId(),
                                        each.logEndOffset(),
                                        each.sinceCaughtUpMs()))
                        .toList();
        var leader = replica(listener, brokerId, partition.log().logEndOffset(), 0);
        var name = partition.topicPartition();
        int selected =
                plugin.select(consumer, rack, name.topic(), name.partition(), leader, followers);
        return selected == brokerId ? ReplicaSelector.NONE : selected;
    }

    private ReplicaSelectorPlugin.Replica replica(
            String listener, int id, long logEndOffset, long sinceCaughtUpMs) {
        BrokerRegistration broker = image.get().broker(id);
        PeerAddress address =
                broker == null || broker.fenced()
                        ? null
                        : broker.endpoint(listener)
                                .map(endpoint -> endpoint.address())
                                .orElse(null);
        return new ReplicaSelectorPlugin.Replica(
                id, address, broker == null ? null : broker.rack(), logEndOffset, sinceCaughtUpMs);
    }

    @Override
    public void close() {
        workers.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
