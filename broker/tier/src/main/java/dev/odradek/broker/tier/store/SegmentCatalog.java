package dev.odradek.broker.tier.store;

import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The cluster's record of which remote segments exist. The counterpart of Kafka's
/// `RemoteLogMetadataManager`.
///
/// Thread-safe; no method blocks. Futures complete on an arbitrary thread, exceptionally with a
/// [StoreException].
public interface SegmentCatalog extends AutoCloseable {
    /// Starts loading. Called once, when the broker serves clients; [#assign] may precede it.
    ///
    /// @param onChange called on an arbitrary thread when a partition has been loaded, its segments
    ///   have changed, or it has entered [#custody]. Must not block
    void start(Consumer<RemotePartitionId> onChange);

    /// Loads and follows the metadata of partitions that have a replica on this broker. Also called
    /// when their leadership changes. Partitions that are not listed keep their assignment.
    void assign(Set<RemotePartitionId> leaders, Set<RemotePartitionId> followers);

    /// Stops following partitions whose replicas have left this broker. Their segments remain.
    void release(Set<RemotePartitionId> partitions);

    /// Returns the segments of an assigned partition, or of one in [#custody].
    ///
    /// @return null while the metadata is not loaded
    @Nullable RemoteSegments segments(RemotePartitionId partition);

    /// Like [#segments], but waits until they include every change that any broker had completed
    /// before this call.
    CompletableFuture<RemoteSegments> latest(RemotePartitionId partition);

    /// Records a new segment, or the new state of a known one. Completes when the change is durable
    /// and, for a partition that is still followed, visible in [#segments]. After a failure, the
    /// change may still take effect.
    ///
    /// The topic must have been created first: brokers report the segments of unknown topics.
    CompletableFuture<Void> record(RemoteSegment segment);

    /// Returns the partitions whose segments this broker deletes or reports if their topic no
    /// longer exists, whether or not it has a replica. Empty if the catalog cannot enumerate
    /// partitions.
    Set<RemotePartitionId> custody();

    @Override
    void close();
}
