package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import java.util.Collection;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.server.log.remote.metadata.storage.BrokerReadyCallback;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;
import org.jspecify.annotations.Nullable;

/// The calls to a `RemoteLogMetadataManager`, in the node's types. Each may block indefinitely.
final class MetadataManagerCalls implements AutoCloseable {
    private final ManagerPlugin<RemoteLogMetadataManager> plugin;
    private volatile boolean knowsBrokerIsReady;

    MetadataManagerCalls(ManagerPlugin<RemoteLogMetadataManager> plugin) {
        this.plugin = plugin;
    }

    /// Reports changes of this broker's replicas, and the first time also that the broker is ready.
    /// Called by one thread at a time.
    void announce(
            Collection<RemotePartitionId> leaders,
            Collection<RemotePartitionId> followers,
            Collection<RemotePartitionId> stopped)
            throws StoreException {
        var _ =
                plugin.call(
                        "accept the partitions of this broker",
                        manager -> {
                            if (!knowsBrokerIsReady
                                    && manager instanceof BrokerReadyCallback each) {
                                each.onBrokerReady();
                            }
                            knowsBrokerIsReady = true;
                            if (!stopped.isEmpty()) {
                                manager.onStopPartitions(toKafka(stopped));
                            }
                            if (!leaders.isEmpty() || !followers.isEmpty()) {
                                manager.onPartitionLeadershipChanges(
                                        toKafka(leaders), toKafka(followers));
                            }
                            return true;
                        });
    }

    private static Set<TopicIdPartition> toKafka(Collection<RemotePartitionId> partitions) {
        return partitions.stream()
                .map(RemoteSegmentMetadata::toKafka)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /// Lists the segments of a partition.
    ///
    /// @param known an earlier result, which is returned itself if nothing has changed
    /// @return null if the plug-in is still loading the partition
    @Nullable RemoteSegments list(RemotePartitionId partition, RemoteSegments known)
            throws StoreException {
        return plugin.<@Nullable RemoteSegments>call(
                "list the segments of " + partition,
                manager -> {
                    try {
                        return manager.isReady(RemoteSegmentMetadata.toKafka(partition))
                                ? list(manager, partition, known)
                                : null;
                    } catch (RetriableRemoteStorageException | ReplicaNotAvailableException _) {
                        return null;
                    }
                });
    }

    private static RemoteSegments list(
            RemoteLogMetadataManager manager, RemotePartitionId partition, RemoteSegments known)
            throws RemoteStorageException {
        RemoteSegments result = known;
        var unlisted = known.all().stream().map(RemoteSegment::id).collect(Collectors.toSet());
        var listed = manager.listRemoteLogSegments(RemoteSegmentMetadata.toKafka(partition));
        while (listed.hasNext()) {
            RemoteSegment segment = RemoteSegmentMetadata.fromKafka(partition, listed.next());
            if (segment.state() != SegmentState.DELETE_FINISHED) {
                unlisted.remove(segment.id());
                result = segment.equals(result.get(segment.id())) ? result : result.with(segment);
            } else {
                result = result.with(segment);
            }
        }
        // A listing does not show whether absent segments were deleted or their metadata was lost.
        for (var id : unlisted) {
            result = result.without(id);
        }
        return result.isEmpty() ? RemoteSegments.EMPTY : result;
    }

    /// Adds a segment or updates its state. The future fails with a [StoreException].
    CompletableFuture<Void> record(RemoteSegment segment) {
        var recorded = new CompletableFuture<Void>();
        String operation = operation(segment);
        try {
            var _ =
                    plugin.call(operation, manager -> write(manager, segment))
                            .whenComplete((_, thrown) -> {
                                if (thrown == null) {
                                    recorded.complete(null);
                                } else {
                                    fail(
                                            recorded,
                                            segment,
                                            plugin.failures().of(operation, thrown));
                                }
                            });
        } catch (StoreException e) {
            fail(recorded, segment, e);
        }
        return recorded;
    }

    private static CompletableFuture<Void> write(
            RemoteLogMetadataManager manager, RemoteSegment segment) throws RemoteStorageException {
        return Objects.requireNonNull(
                segment.state() == SegmentState.COPY_STARTED
                        ? manager.addRemoteLogSegmentMetadata(
                                RemoteSegmentMetadata.toKafka(segment))
                        : manager.updateRemoteLogSegmentMetadata(
                                RemoteSegmentMetadata.toUpdate(segment)),
                "it returned no future");
    }

    /// The retry of a deletion does not find the segment if an earlier attempt has taken effect.
    private static void fail(
            CompletableFuture<Void> recorded, RemoteSegment segment, StoreException cause) {
        boolean isDeletion =
                segment.state() == SegmentState.DELETE_STARTED
                        || segment.state() == SegmentState.DELETE_FINISHED;
        if (isDeletion && cause.kind() == Kind.NOT_FOUND) {
            recorded.complete(null);
        } else {
            recorded.completeExceptionally(cause);
        }
    }

    /// Returns the failure of a [#record] call that has not completed in time.
    StoreException timeout(RemoteSegment segment, long waitedMs) {
        return plugin.failures()
                .of(Kind.UNAVAILABLE, operation(segment), "no response within " + waitedMs + " ms");
    }

    private static String operation(RemoteSegment segment) {
        return "record " + segment.state() + " for " + segment;
    }

    @Override
    public void close() {
        plugin.close();
    }
}
