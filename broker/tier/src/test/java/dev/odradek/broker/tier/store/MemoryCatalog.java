package dev.odradek.broker.tier.store;

import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A [SegmentCatalog] in memory. Every partition is loaded, whether or not it is assigned, unless
/// the test calls [#unload].
public final class MemoryCatalog implements SegmentCatalog {
    private final Map<RemotePartitionId, RemoteSegments> partitions = new LinkedHashMap<>();
    private final Map<RemotePartitionId, CompletableFuture<Void>> loading = new LinkedHashMap<>();
    private final Map<RemotePartitionId, RemoteSegments> lagging = new LinkedHashMap<>();
    private final Set<RemotePartitionId> assigned = new LinkedHashSet<>();
    private volatile Consumer<RemotePartitionId> onChange = _ -> {};
    private volatile Function<RemoteSegment, CompletableFuture<Void>> gate =
            _ -> CompletableFuture.completedFuture(null);
    private volatile boolean hasCustody;

    /// Applies a change at once, as if another broker had recorded it. An impossible transition is
    /// skipped, but a new segment may begin as a finished copy.
    public void add(RemoteSegment segment) {
        synchronized (this) {
            RemoteSegments known = all(segment.partition());
            RemoteSegment before = known.get(segment.id());
            if (before == null
                    ? segment.state().compareTo(SegmentState.COPY_FINISHED) > 0
                    : !before.state().mayBecome(segment.state())) {
                return;
            }
            partitions.put(segment.partition(), known.with(segment));
        }
        onChange.accept(segment.partition());
    }

    /// Returns the segments of a partition, even if it is not loaded.
    public synchronized RemoteSegments all(RemotePartitionId partition) {
        return partitions.getOrDefault(partition, RemoteSegments.EMPTY);
    }

    /// Replaces all that is known of a partition, as the loss or the repair of the metadata does.
    public void replace(RemotePartitionId partition, RemoteSegments segments) {
        synchronized (this) {
            partitions.put(partition, segments);
        }
        onChange.accept(partition);
    }

    /// Makes a partition appear as not loaded until [#load].
    public synchronized void unload(RemotePartitionId partition) {
        loading.putIfAbsent(partition, new CompletableFuture<>());
    }

    /// Makes [#segments] return the current segments from now on, even while the partition is not
    /// loaded. Only [#latest] shows later changes.
    public synchronized void lag(RemotePartitionId partition) {
        lagging.put(partition, all(partition));
    }

    public void load(RemotePartitionId partition) {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            waiting = loading.remove(partition);
        }
        if (waiting != null) {
            waiting.complete(null);
        }
        onChange.accept(partition);
    }

    /// Makes each [#record] wait for the future that `next` returns, and fail if that fails.
    public void gate(Function<RemoteSegment, CompletableFuture<Void>> next) {
        gate = next;
    }

    /// Puts all present and future partitions in custody.
    public void takeCustody() {
        hasCustody = true;
        custody().forEach(onChange);
    }

    public synchronized List<RemotePartitionId> assigned() {
        return List.copyOf(assigned);
    }

    @Override
    public void start(Consumer<RemotePartitionId> listener) {
        onChange = listener;
    }

    @Override
    public synchronized void assign(
            Set<RemotePartitionId> leaders, Set<RemotePartitionId> followers) {
        assigned.addAll(leaders);
        assigned.addAll(followers);
    }

    @Override
    public synchronized void release(Set<RemotePartitionId> released) {
        assigned.removeAll(released);
    }

    @Override
    public synchronized @Nullable RemoteSegments segments(RemotePartitionId partition) {
        return lagging.getOrDefault(
                partition, loading.containsKey(partition) ? null : all(partition));
    }

    @Override
    public synchronized CompletableFuture<RemoteSegments> latest(RemotePartitionId partition) {
        return loading.getOrDefault(partition, CompletableFuture.completedFuture(null))
                .thenApply(_ -> all(partition));
    }

    @Override
    public CompletableFuture<Void> record(RemoteSegment segment) {
        return gate.apply(segment)
                .thenRun(() -> {
                    // As in the metadata topic, an update of an unknown segment has no effect.
                    if (segment.state() == SegmentState.COPY_STARTED
                            || all(segment.partition()).get(segment.id()) != null) {
                        add(segment);
                    }
                });
    }

    @Override
    public synchronized Set<RemotePartitionId> custody() {
        return hasCustody ? new LinkedHashSet<>(partitions.keySet()) : Set.of();
    }

    @Override
    public void close() {}
}
