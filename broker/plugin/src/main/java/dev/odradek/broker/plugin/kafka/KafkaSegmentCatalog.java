package dev.odradek.broker.plugin.kafka;

import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_MANAGER_COPIER_THREAD_POOL_SIZE;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_MANAGER_FOLLOWER_THREAD_POOL_SIZE;
import static dev.odradek.broker.config.table.TieredStorageSettings.REMOTE_LOG_MANAGER_TASK_INTERVAL_MS;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts a `RemoteLogMetadataManager`. Its methods may block, so they run on worker pools, and the
/// node reads a cached copy of each partition's segments. The interface does not report what other
/// brokers change, so the copies are refreshed every `remote.log.manager.task.interval.ms`.
///
/// One queue owns the state.
final class KafkaSegmentCatalog implements SegmentCatalog {
    private static final Logger log = LoggerFactory.getLogger(KafkaSegmentCatalog.class);

    private static final long RETRY_MS = 50;
    private static final long RETRY_MAX_MS = 5_000;
    private static final long RECORD_TIMEOUT_MS = 120_000;
    private static final long CLOSE_TIMEOUT_MS = 500;

    private enum Role {
        LEADER,
        FOLLOWER,
        STOPPED
    }

    private final MetadataManagerCalls manager;
    private final long refreshMs;
    private final TaskQueue queue;

    /// Separate from [#updates], so that refreshing many partitions does not delay copies.
    private final WorkerPool queries;

    private final WorkerPool updates;
    private final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    /// The assigned partitions. Modified only on the queue.
    private final Map<RemotePartitionId, Cached> partitions = new ConcurrentHashMap<>();

    /// The futures that callers wait for.
    private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

    private final Map<RemotePartitionId, Role> unannounced = new HashMap<>();
    private final ExponentialBackoff announceBackoff =
            new ExponentialBackoff(RETRY_MS, RETRY_MAX_MS);

    /// Whether an announcement must wait: before the start, and until the previous one succeeds.
    private boolean holdsAnnouncements = true;

    private Consumer<RemotePartitionId> onChange = _ -> {};

    KafkaSegmentCatalog(MetadataManagerCalls manager, Tasks tasks, Supplier<BrokerConfig> config) {
        this.manager = manager;
        this.refreshMs = config.get().get(REMOTE_LOG_MANAGER_TASK_INTERVAL_MS);
        this.queue = tasks.queue("remote-metadata", 1);
        this.queries =
                tasks.pool(
                        "remote-metadata-query",
                        () -> config.get().get(REMOTE_LOG_MANAGER_FOLLOWER_THREAD_POOL_SIZE));
        this.updates =
                tasks.pool(
                        "remote-metadata-update",
                        () -> config.get().get(REMOTE_LOG_MANAGER_COPIER_THREAD_POOL_SIZE));
    }

    @Override
    public void start(Consumer<RemotePartitionId> listener) {
        onQueue(() -> {
            onChange = listener;
            announce();
        });
    }

    @Override
    public void assign(Set<RemotePartitionId> leaders, Set<RemotePartitionId> followers) {
        Map<RemotePartitionId, Role> roles = new HashMap<>();
        followers.forEach(partition -> roles.put(partition, Role.FOLLOWER));
        leaders.forEach(partition -> roles.put(partition, Role.LEADER));
        onQueue(() -> {
            roles.keySet().forEach(partition -> partitions.computeIfAbsent(partition, Cached::new));
            unannounced.putAll(roles);
            announceChanges();
        });
    }

    @Override
    public void release(Set<RemotePartitionId> released) {
        List<RemotePartitionId> copy = List.copyOf(released);
        onQueue(() -> {
            for (RemotePartitionId partition : copy) {
                Cached cached = partitions.remove(partition);
                if (cached != null) {
                    cached.release();
                    unannounced.put(partition, Role.STOPPED);
                }
            }
            announceChanges();
        });
    }

    private void announceChanges() {
        if (!holdsAnnouncements && !unannounced.isEmpty()) {
            announce();
        }
    }

    private void announce() {
        holdsAnnouncements = true;
        Map<RemotePartitionId, Role> roles = Map.copyOf(unannounced);
        unannounced.clear();
        var _ =
                updates.tryExecute(() -> {
                    try {
                        manager.announce(
                                withRole(roles, Role.LEADER),
                                withRole(roles, Role.FOLLOWER),
                                withRole(roles, Role.STOPPED));
                        onQueue(() -> onAnnounced(roles.keySet()));
                    } catch (StoreException e) {
                        logFailure(e);
                        onQueue(() -> {
                            roles.forEach(unannounced::putIfAbsent);
                            var _ = queue.schedule(announceBackoff.onFailure(), this::announce);
                        });
                    }
                });
    }

    private static List<RemotePartitionId> withRole(Map<RemotePartitionId, Role> roles, Role role) {
        return roles.keySet().stream().filter(partition -> roles.get(partition) == role).toList();
    }

    private void onAnnounced(Set<RemotePartitionId> announced) {
        announceBackoff.onSuccess();
        holdsAnnouncements = false;
        for (RemotePartitionId partition : announced) {
            Cached cached = partitions.get(partition);
            if (cached != null && !unannounced.containsKey(partition)) {
                cached.isAnnounced = true;
                cached.refresh();
            }
        }
        announceChanges();
    }

    @Override
    public @Nullable RemoteSegments segments(RemotePartitionId partition) {
        Cached cached = partitions.get(partition);
        return cached == null ? null : cached.segments;
    }

    @Override
    public CompletableFuture<RemoteSegments> latest(RemotePartitionId partition) {
        return submit(result -> {
            Cached cached = partitions.get(partition);
            if (cached == null) {
                result.completeExceptionally(notAssigned(partition));
            } else {
                cached.waiting.add(result);
                cached.refresh();
            }
        });
    }

    @Override
    public CompletableFuture<Void> record(RemoteSegment segment) {
        return submit(result -> {
            ScheduledTask timeout =
                    queue.schedule(
                            RECORD_TIMEOUT_MS,
                            () ->
                                    result.completeExceptionally(
                                            manager.timeout(segment, RECORD_TIMEOUT_MS)));
            var _ =
                    updates.tryExecute(() -> {
                        // A change that has timed out in the pool must not overtake its retry.
                        if (!result.isDone()) {
                            write(segment, result, timeout);
                        }
                    });
        });
    }

    private void write(
            RemoteSegment segment, CompletableFuture<Void> result, ScheduledTask timeout) {
        var _ =
                manager.record(segment)
                        .whenComplete((_, failure) ->
                                onQueue(() -> {
                                    timeout.cancel();
                                    onWritten(segment, result, failure);
                                }));
    }

    private void onWritten(
            RemoteSegment segment, CompletableFuture<Void> result, @Nullable Throwable failure) {
        if (failure != null) {
            result.completeExceptionally(failure);
            return;
        }
        Cached cached = partitions.get(segment.partition());
        if (cached != null) {
            cached.onRecorded(segment);
        }
        result.complete(null);
    }

    /// The plug-in's interface cannot enumerate partitions.
    @Override
    public Set<RemotePartitionId> custody() {
        return Set.of();
    }

    /// Starts `work` on the queue, and returns the future that it must complete.
    private <R> CompletableFuture<R> submit(Consumer<CompletableFuture<R>> work) {
        var result = new CompletableFuture<R>();
        pending.add(result);
        var _ = result.whenComplete((_, _) -> pending.remove(result));
        if (!queue.tryExecute(() -> work.accept(result))) {
            result.completeExceptionally(shuttingDown());
        }
        return result;
    }

    private void onQueue(Runnable task) {
        var _ = queue.tryExecute(task);
    }

    private void logFailure(StoreException failure) {
        failures.warn(failure.kind(), () -> failure.getMessage() + ". Retrying");
    }

    private static StoreException notAssigned(RemotePartitionId partition) {
        return new StoreException(Kind.UNAVAILABLE, partition + " has no replica on this broker");
    }

    private static StoreException shuttingDown() {
        return new StoreException(Kind.UNAVAILABLE, "The node is shutting down");
    }

    @Override
    public void close() {
        queue.close();
        pending.forEach(future -> future.completeExceptionally(shuttingDown()));
        // The plug-in closes first, so that the calls still queued on the pools fail at once.
        manager.close();
        queries.close(CLOSE_TIMEOUT_MS);
        updates.close(CLOSE_TIMEOUT_MS);
    }

    /// The segments of one partition. At most one listing is in flight.
    private final class Cached {
        private final RemotePartitionId partition;
        private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS, RETRY_MAX_MS);

        /// The callers of [#latest] that wait for the next listing to start.
        private final List<CompletableFuture<RemoteSegments>> waiting = new ArrayList<>();

        /// The changes that completed during the listing in flight, which may not include them.
        private final List<RemoteSegment> recorded = new ArrayList<>();

        private volatile @Nullable RemoteSegments segments;
        private boolean isAnnounced;
        private boolean isListing;
        private boolean listsAgain;
        private @Nullable ScheduledTask timer;

        Cached(RemotePartitionId partition) {
            this.partition = partition;
        }

        /// Starts a listing as soon as possible.
        void refresh() {
            listsAgain = isListing;
            if (isListing || !isAnnounced) {
                return;
            }
            cancelTimer();
            isListing = true;
            var callers = List.copyOf(waiting);
            waiting.clear();
            RemoteSegments known = Objects.requireNonNullElse(segments, RemoteSegments.EMPTY);
            var _ =
                    queries.tryExecute(() -> {
                        try {
                            RemoteSegments listed = manager.list(partition, known);
                            onQueue(() -> onListed(listed, callers));
                        } catch (StoreException e) {
                            logFailure(e);
                            onQueue(() -> {
                                callers.forEach(caller -> caller.completeExceptionally(e));
                                onListed(null, List.of());
                            });
                        }
                    });
        }

        /// @param listed null if the listing must be repeated
        private void onListed(
                @Nullable RemoteSegments listed, List<CompletableFuture<RemoteSegments>> callers) {
            isListing = false;
            if (!isAnnounced) {
                callers.forEach(caller -> caller.completeExceptionally(notAssigned(partition)));
            } else if (listed == null) {
                waiting.addAll(callers);
                timer = queue.schedule(backoff.onFailure(), this::refresh);
            } else {
                backoff.onSuccess();
                RemoteSegments current = listed;
                for (RemoteSegment segment : recorded) {
                    current = advance(current, segment);
                }
                publish(current);
                for (CompletableFuture<RemoteSegments> caller : callers) {
                    caller.complete(current);
                }
                timer = queue.schedule(listsAgain ? 0 : refreshMs, this::refresh);
            }
            recorded.clear();
        }

        void onRecorded(RemoteSegment segment) {
            if (isListing) {
                recorded.add(segment);
            }
            RemoteSegments current = segments;
            if (current != null) {
                publish(advance(current, segment));
            }
        }

        /// Applies a change, unless a listing has already shown a later state.
        private static RemoteSegments advance(RemoteSegments current, RemoteSegment segment) {
            RemoteSegment known = current.get(segment.id());
            return known != null && known.state().compareTo(segment.state()) > 0
                    ? current
                    : current.with(segment);
        }

        @SuppressWarnings("ReferenceEquality") // an unchanged listing returns the same instance
        private void publish(RemoteSegments next) {
            if (next != segments) {
                segments = next;
                onChange.accept(partition);
            }
        }

        void release() {
            isAnnounced = false;
            cancelTimer();
            waiting.forEach(caller -> caller.completeExceptionally(notAssigned(partition)));
        }

        private void cancelTimer() {
            if (timer != null) {
                timer.cancel();
            }
        }
    }
}
