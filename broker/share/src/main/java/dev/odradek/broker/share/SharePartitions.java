package dev.odradek.broker.share;

import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The share-partitions on this broker: one [SharePartition] for each group and partition, from its
/// first fetch until it is closed.
///
/// Threads: any.
final class SharePartitions {
    private final ShareContext context;
    private final ShareFetchMeters meters;
    private final Map<Key, SharePartition> known = new ConcurrentHashMap<>();

    private record Key(String groupId, Uuid topicId, int partition) {
        static Key of(String groupId, Partition partition) {
            return new Key(groupId, partition.topicId(), partition.topicPartition().partition());
        }
    }

    SharePartitions(ShareContext context, ShareFetchMeters meters) {
        this.context = context;
        this.meters = meters;
    }

    int size() {
        return known.size();
    }

    /// Returns the share-partition of a group and partition, or null if it is not open.
    @Nullable SharePartition find(String groupId, Uuid topicId, int partition) {
        return known.get(new Key(groupId, topicId, partition));
    }

    /// Returns the share-partition of a group and partition, and opens it if necessary.
    ///
    /// @return null if this broker does not lead the partition
    @Nullable SharePartition open(String groupId, Partition partition) {
        Key key = Key.of(groupId, partition);
        while (true) {
            SharePartition found = known.get(key);
            if (found != null && found.closeError() == ErrorCode.NONE) {
                found.use();
                return found;
            }
            if (!(partition.leadership() instanceof Leadership.Leading leading)) {
                return null;
            }
            var made =
                    new SharePartition(
                            groupId, partition, leading.epoch(), context, meters, this::forget);
            boolean isFirst =
                    found == null
                            ? known.putIfAbsent(key, made) == null
                            : known.replace(key, found, made);
            if (isFirst) {
                made.load();
                return made;
            }
        }
    }

    private void forget(SharePartition closed) {
        known.remove(Key.of(closed.groupId(), closed.partition()), closed);
    }

    /// Closes the group's share-partitions once they are idle. Called when the group has no
    /// connected members left.
    void closeWhenIdle(String groupId) {
        known.forEach((key, partition) -> {
            if (key.groupId().equals(groupId)) {
                partition.closeWhenIdle();
            }
        });
    }
}
