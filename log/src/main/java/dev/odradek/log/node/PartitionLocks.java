package dev.odradek.log.node;

import dev.odradek.base.check.TaskLock;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Serializes creating, deleting and moving the log of one partition. These locks are held during
/// I/O, so no two partitions share one. A lock exists only while it is in use.
final class PartitionLocks {
    private final Map<TopicPartition, Held> inUse = new ConcurrentHashMap<>();

    /// Waits for the partition's lock; closing the result releases it. Reentrant.
    Held lock(TopicPartition partition) {
        Held held =
                inUse.compute(
                        partition,
                        (_, known) -> {
                            Held used = known == null ? new Held(partition) : known;
                            used.users++;
                            return used;
                        });
        held.lock.lock();
        return held;
    }

    final class Held implements AutoCloseable {
        private final TopicPartition partition;
        private final ReentrantLock lock = new TaskLock();
        // The number of holders and waiters. Changed only inside the compute methods of `inUse`.
        private int users;

        private Held(TopicPartition partition) {
            this.partition = partition;
        }

        @Override
        public void close() {
            lock.unlock();
            inUse.computeIfPresent(partition, (_, _) -> --users == 0 ? null : this);
        }
    }
}
