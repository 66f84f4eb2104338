package dev.odradek.broker.tier.topic;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.RemotePartitionId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;

/// Finds the shard with the records of a partition.
///
/// That is normally the shard of its hash. A Kafka controller may have added partitions to the
/// topic, though, and nothing records the earlier count. On any sign of that, the broker reads all
/// shards, and a partition whose records are *displaced* keeps the shard that has them.
@OwnedBy("the catalog's queue")
final class ShardRouter {
    private final List<MetadataShard> shards;
    private final Map<RemotePartitionId, MetadataShard> displaced = new HashMap<>();
    private final Set<MetadataShard> unread = new HashSet<>();
    private boolean readsAll;

    ShardRouter(List<MetadataShard> shards) {
        this.shards = shards;
    }

    /// Returns the shard of a partition, which is provisional unless it [#isLocated].
    MetadataShard shardOf(RemotePartitionId partition) {
        MetadataShard hashed = hashed(partition);
        return hashed.state().hasRecords(partition)
                ? hashed
                : displaced.getOrDefault(partition, hashed);
    }

    private MetadataShard hashed(RemotePartitionId partition) {
        return shards.get(CatalogRecords.partitionOf(partition, shards.size()));
    }

    /// Whether no unread shard can change the result of [#shardOf].
    boolean isLocated(RemotePartitionId partition) {
        return unread.isEmpty() || hashed(partition).state().hasRecords(partition);
    }

    boolean isDisplaced(RemotePartitionId partition) {
        return displaced.containsKey(partition);
    }

    /// Returns the shard for which the calls of a partition wait.
    MetadataShard awaitedBy(RemotePartitionId partition) {
        return isLocated(partition)
                ? shardOf(partition)
                : shards.stream().filter(unread::contains).findFirst().orElseThrow();
    }

    /// Starts reading all shards, unless that has already begun.
    void readAll() {
        if (!readsAll) {
            readsAll = true;
            unread.addAll(shards);
            shards.forEach(shard -> shard.reader().sync());
        }
    }

    /// Notes the partitions that a shard has discovered, and returns whether the shard of any
    /// partition may have changed or become known.
    boolean onProgress(MetadataShard shard) {
        boolean hasChanged = false;
        for (RemotePartitionId partition : shard.state().takeDiscovered()) {
            if (!hashed(partition).equals(shard)) {
                // All brokers must choose the same shard, in whatever order they read them.
                displaced.merge(
                        partition,
                        shard,
                        BinaryOperator.maxBy(Comparator.comparingInt(shards::indexOf)));
                readAll();
            }
            hasChanged |= isDisplaced(partition) || !unread.isEmpty();
        }
        boolean isNewlyRead = shard.reader().isPollable() && unread.remove(shard);
        return hasChanged || (isNewlyRead && unread.isEmpty());
    }
}
