package dev.odradek.broker.mirror.topics;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.MetadataResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// One attempt to make mirrors writable. Every step can be repeated. A topic drops out at its first
/// error and the others continue, so that an offline partition delays only its own topic.
public final class StopAttempt {
    private final RemoteCluster target;
    private final Results<String, TopicMirror> topics = new Results<>();
    private final Map<TopicPartition, Long> ends = new TreeMap<>();

    public StopAttempt(RemoteCluster target, Map<String, TopicMirror> mirrors) {
        this.target = target;
        mirrors.forEach((name, mirror) -> topics.values().put(name, mirror.closing()));
    }

    /// Ends copying to the mirrors permanently, and returns their final log end offsets. The topics
    /// stay read-only.
    public CompletableFuture<Map<TopicPartition, Long>> close() {
        return fence().thenApply(_ -> {
            topics.orThrow("close mirror");
            return ends;
        });
    }

    /// Returns the log end offsets at which this attempt has found partitions closed.
    public Map<TopicPartition, Long> ends() {
        return Collections.unmodifiableMap(ends);
    }

    /// Makes the mirrors writable: ends their copying, aborts their open transactions, and removes
    /// the configs that keep them read-only.
    ///
    /// @param onAbort called for each open transaction before its abort marker is sent, because the
    ///   response can be lost
    public CompletableFuture<?> finish(Consumer<UnfinishedTransaction> onAbort) {
        return fence().thenCompose(_ -> UnfinishedTransaction.find(target, partitions()))
                .thenCompose(found -> {
                    var open = keep(found).values().stream().flatMap(List::stream).toList();
                    open.forEach(onAbort);
                    return UnfinishedTransaction.abort(target, open).thenAccept(this::keep);
                })
                .thenCompose(_ -> LogOffset.LAST_STABLE.read(target, partitions()))
                .thenAccept(this::keepStable)
                .thenCompose(_ -> release())
                .thenRun(() -> topics.orThrow("stop mirror"));
    }

    private CompletableFuture<?> fence() {
        return MirroredTopics.store(target, topics.values())
                .thenAccept(stored -> stored.errors().forEach(this::drop))
                .thenCompose(_ -> MirroredTopics.probe(target, partitions(), CopyWrite.CLOSED))
                .thenAccept(closed -> ends.putAll(keep(closed)))
                .thenCompose(_ ->
                        Futures.all(
                                leaders(),
                                leader ->
                                        target.describe(leader, topics.values().keySet())
                                                .thenAccept(this::keepComplete)));
    }

    private List<PeerAddress> leaders() {
        return partitions().stream()
                .map(target.view()::leaderAddress)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /// Drops from this attempt each topic for which a leader's metadata lists a partition that was
    /// not confirmed as closed to copiers. A leader that has closed a topic to copiers knows every
    /// partition that a copier can have written to, whereas the cached metadata may be stale.
    private void keepComplete(MetadataResponse response) {
        for (TopicPartition partition :
                RemoteMetadata.of(response).partitions(topics.values().keySet())) {
            if (!ends.containsKey(partition)) {
                drop(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "It is new");
            }
        }
    }

    /// Drops from this attempt each topic with a partition whose last stable offset is below its
    /// end. That offset passes an aborted transaction only when its marker is replicated.
    private void keepStable(Results<TopicPartition, Long> stable) {
        keep(stable)
                .forEach((partition, offset) -> {
                    if (offset < ends.getOrDefault(partition, Long.MAX_VALUE)) {
                        drop(partition, ErrorCode.CONCURRENT_TRANSACTIONS, "A transaction is open");
                    }
                });
    }

    private CompletableFuture<?> release() {
        var changes = new TreeMap<String, Map<String, Optional<String>>>();
        for (var topic : topics.values().entrySet()) {
            Optional<String> limit =
                    Optional.of(topic.getValue().maxMessageBytes())
                            .filter(bytes -> bytes != TopicMirror.DEFAULT_SIZE_LIMIT)
                            .map(String::valueOf);
            changes.put(
                    topic.getKey(),
                    Map.of(TopicMirror.CONFIG, Optional.empty(), TopicMirror.SIZE_LIMIT, limit));
        }
        return TopicConfigs.alter(target, changes)
                .thenAccept(altered -> altered.errors().forEach(this::drop));
    }

    private List<TopicPartition> partitions() {
        for (String name : List.copyOf(topics.values().keySet())) {
            if (target.view().partitionCount(name) == 0) {
                drop(
                        new TopicPartition(name, 0),
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "It is unknown");
            }
        }
        return target.view().partitions(topics.values().keySet());
    }

    private <V> Map<TopicPartition, V> keep(Results<TopicPartition, V> results) {
        results.errors()
                .forEach((partition, error) -> drop(partition, error.code(), error.message()));
        return results.values();
    }

    private void drop(TopicPartition partition, ErrorCode code, String message) {
        drop(
                partition.topic(),
                new Results.Failure(code, "Partition " + partition.partition() + ": " + message));
    }

    private void drop(String topic, Results.Failure failure) {
        topics.values().remove(topic);
        topics.errors().putIfAbsent(topic, failure);
    }
}
