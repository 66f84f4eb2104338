package dev.odradek.broker.tier.store;

import dev.odradek.log.remote.PartitionId;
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
    private final Map<PartitionId, RemoteSegments> partitions = new LinkedHashMap<>();
    private final Map<PartitionId, CompletableFuture<Void>> loading = new LinkedHashMap<>();
    private final Map<PartitionId, RemoteSegments> lagging = new LinkedHashMap<>();
    private final Set<PartitionId> assigned = new LinkedHashSet<>();
    private volatile Consumer<PartitionId> onChange = _ -> {};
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
    public synchronized RemoteSegments all(PartitionId partition) {
        return partitions.getOrDefault(partition, RemoteSegments.EMPTY);
    }

    /// Replaces all that is known of a partition, as the loss or the repair of the metadata does.
    public void replace(PartitionId partition, RemoteSegments segments) {
        synchronized (this) {
            partitions.put(partition, segments);
        }
        onChange.accept(partition);
    }

    /// Makes a partition appear as not loaded until [#load].
    public synchronized void unload(PartitionId partition) {
        loading.putIfAbsent(partition, new CompletableFuture<>());
    }

    /// Makes [#segments] return the current segments from now on, even while the partition is not
    /// loaded. Only [#latest] shows later changes.
    public synchronized void lag(PartitionId partition) {
        lagging.put(partition, all(partition));
    }

    public void load(PartitionId partition) {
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

    public synchronized List<PartitionId> assigned() {
        return List.copyOf(assigned);
    }

    @Override
    public void start(Consumer<PartitionId> listener) {
        onChange = listener;
    }

    @Override
    public synchronized void assign(Set<PartitionId> leaders, Set<PartitionId> followers) {
        assigned.addAll(leaders);
        assigned.addAll(followers);
    }

    @Override
    public synchronized void release(Set<PartitionId> released) {
        assigned.removeAll(released);
    }

    @Override
    public synchronized @Nullable RemoteSegments segments(PartitionId partition) {
        return lagging.getOrDefault(
                partition, loading.containsKey(partition) ? null : all(partition));
    }

    @Override
    public synchronized CompletableFuture<RemoteSegments> latest(PartitionId partition) {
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
    public synchronized Set<PartitionId> custody() {
        return hasCustody ? new LinkedHashSet<>(partitions.keySet()) : Set.of();
    }

    @Override
    public void close() {}
}
