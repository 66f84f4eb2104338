package dev.odradek.broker.tier.restore;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.tier.bucket.BucketStore;
import dev.odradek.broker.tier.bucket.ListedSegment;
import dev.odradek.broker.tier.lookup.LogStateReader;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.topic.CatalogRecords;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the topics in a bucket, and reads their manifests. Never modifies the bucket. Blocks.
public final class BucketSurvey {
    /// The part of a bucket to restore.
    ///
    /// @param topics selects topics by name
    /// @param otherPrefixes the key prefixes to search after the configured one
    /// @param maxLeaderEpoch copies with records of a later epoch are ignored
    public record Scope(Predicate<String> topics, List<String> otherPrefixes, int maxLeaderEpoch) {}

    private final BucketStore store;
    private final WorkerPool downloads;
    private final Scope scope;

    /// The first prefix under which each segment is complete, by segment ID.
    private final Map<Uuid, String> prefixes = new HashMap<>();

    /// The IDs of the segments with which a log start offset is stored.
    private final Set<Uuid> marked = new HashSet<>();

    /// The listed segments by topic name, topic ID and partition.
    private final SortedMap<String, Map<Uuid, SortedMap<Integer, List<ListedSegment>>>> listed =
            new TreeMap<>();

    /// Lists the bucket.
    ///
    /// @param downloads reads manifests in parallel
    public BucketSurvey(BucketStore store, WorkerPool downloads, Scope scope)
            throws StoreException {
        this.store = store;
        this.downloads = downloads;
        this.scope = scope;
        var searched = new LinkedHashSet<>(scope.otherPrefixes());
        searched.addFirst(store.keyPrefix());
        for (String prefix : searched) {
            store.forEachSegment(prefix, segment -> add(prefix, segment), marked::add);
        }
    }

    private void add(String prefix, ListedSegment segment) {
        RemotePartitionId partition = segment.partition();
        if (!scope.topics().test(partition.topic()) || prefixes.containsKey(segment.id())) {
            return;
        }
        if (segment.isComplete()) {
            prefixes.put(segment.id(), prefix);
        }
        listed.computeIfAbsent(partition.topic(), _ -> new TreeMap<>())
                .computeIfAbsent(partition.topicId(), _ -> new TreeMap<>())
                .computeIfAbsent(partition.partition(), _ -> new ArrayList<>())
                .add(segment);
    }

    /// Returns the names of the topics, sorted.
    public Set<String> topics() {
        return listed.keySet();
    }

    /// Returns the IDs of the incarnations of a topic.
    public Set<Uuid> incarnations(String topic) {
        return listed.getOrDefault(topic, Map.of()).keySet();
    }

    /// Reads the manifests of one of the [#incarnations].
    ///
    /// @throws StoreException if the store is unavailable
    public TopicPlan plan(String topic, Uuid id) throws StoreException {
        var pending = new ArrayList<CompletableFuture<PartitionPlan>>();
        var firstFailure = new AtomicReference<@Nullable StoreException>();
        for (List<ListedSegment> segments :
                Objects.requireNonNull(listed.getOrDefault(topic, Map.of()).get(id)).values()) {
            pending.add(plan(segments, firstFailure));
        }
        var partitions = new TreeMap<Integer, PartitionPlan>();
        try {
            for (var each : pending) {
                PartitionPlan plan = each.join();
                partitions.put(plan.partition().partition(), plan);
            }
        } catch (CompletionException e) {
            if (e.getCause() instanceof StoreException failure) {
                throw failure;
            }
            throw e;
        }
        var plan = new TopicPlan(topic, id, partitions);
        if (plan.unreadableSegments() > 0) {
            // The credentials may have expired since the listing. Intact segments must not be
            // skipped for that reason, because they cannot be added later.
            store.probeListing();
        }
        return plan;
    }

    /// A segment's metadata, or else the reason why it cannot be read.
    private record Manifest(@Nullable RemoteSegment segment, @Nullable String problem) {}

    private CompletableFuture<PartitionPlan> plan(
            List<ListedSegment> segments, AtomicReference<@Nullable StoreException> firstFailure) {
        List<CompletableFuture<Manifest>> manifests =
                segments.stream()
                        .filter(ListedSegment::isComplete)
                        .map(segment -> download(() -> manifest(segment), firstFailure))
                        .toList();
        return CompletableFuture.allOf(manifests.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ ->
                        download(
                                () ->
                                        plan(
                                                segments,
                                                manifests.stream()
                                                        .map(CompletableFuture::resultNow)
                                                        .toList()),
                                firstFailure));
    }

    private PartitionPlan plan(List<ListedSegment> segments, List<Manifest> read)
            throws StoreException {
        List<RemoteSegment> copies =
                read.stream().flatMap(each -> Stream.ofNullable(each.segment())).toList();
        var problems =
                new ArrayList<>(
                        read.stream().flatMap(each -> Stream.ofNullable(each.problem())).toList());
        var logStarts = new HashMap<RemoteSegment, Long>();
        for (RemoteSegment copy : copies) {
            if (marked.contains(copy.id())) {
                try {
                    logStarts.put(copy, store.markedLogStart(copy));
                } catch (StoreException e) {
                    problems.add(PartitionPlan.describeUnreadable(e));
                }
            }
        }
        return PartitionPlan.of(
                segments.getFirst().partition(),
                copies.stream().filter(this::isInScope).toList(),
                logStarts,
                segments.size() - read.size(),
                problems,
                head -> LogStateReader.atEnd(store, head));
    }

    private boolean isInScope(RemoteSegment copy) {
        return Lineage.lastEpoch(copy) <= scope.maxLeaderEpoch();
    }

    private Manifest manifest(ListedSegment listedSegment) throws StoreException {
        try {
            RemoteSegment segment =
                    store.describe(
                            Objects.requireNonNull(prefixes.get(listedSegment.id())),
                            listedSegment);
            return CatalogRecords.isEncodable(segment)
                    ? new Manifest(segment, null)
                    : new Manifest(
                            null,
                            "The manifest of "
                                    + segment
                                    + " has an invalid offset range or no leader epoch");
        } catch (StoreException e) {
            return new Manifest(null, PartitionPlan.describeUnreadable(e));
        }
    }

    @FunctionalInterface
    private interface Download<T> {
        T run() throws StoreException;
    }

    /// After the first failure, the remaining downloads fail at once instead of timing out in turn.
    private <T> CompletableFuture<T> download(
            Download<T> download, AtomicReference<@Nullable StoreException> failure) {
        return CompletableFuture.completedFuture(null)
                .thenApplyAsync(
                        _ -> {
                            try {
                                if (failure.get() == null) {
                                    return download.run();
                                }
                            } catch (StoreException e) {
                                failure.compareAndSet(null, e);
                            }
                            throw new CompletionException(failure.get());
                        },
                        downloads::execute);
    }
}
