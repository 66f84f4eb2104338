package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import org.jspecify.annotations.Nullable;

/// Creates and registers the meters of a share-partition only when the partition is first read,
/// because most share-partitions are idle.
@OwnedBy("its share-partition's monitor")
final class LazyPartitionMeters {
    private final SharePartition owner;
    private final ShareFetchMeters registry;
    private final Clock clock;
    private final long createdNanos;
    private @Nullable SharePartitionMeters meters;

    LazyPartitionMeters(SharePartition owner, ShareFetchMeters registry, Clock clock) {
        this.owner = owner;
        this.registry = registry;
        this.clock = clock;
        this.createdNanos = clock.nanoTime();
    }

    /// Must not be called after [#unregister].
    SharePartitionMeters get() {
        if (meters == null) {
            meters = new SharePartitionMeters(owner, clock, createdNanos);
            registry.partitions().put(key(), meters);
        }
        return meters;
    }

    void onLoaded() {
        registry.loads().recordMicrosSince(createdNanos);
    }

    void onTurnEnded() {
        if (meters != null) {
            meters.onTurnEnded();
        }
    }

    void unregister() {
        if (meters != null) {
            registry.partitions().remove(key(), meters);
        }
    }

    private ShareFetchMeters.PartitionKey key() {
        return new ShareFetchMeters.PartitionKey(
                owner.groupId(), owner.partition().topicPartition());
    }
}
