package dev.odradek.log.node;

import dev.odradek.log.DirectoryIo;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The logs of the node, without future logs, and their number in each directory. Thread-safe.
final class CurrentLogs {
    private final Map<TopicPartition, PartitionLog> logs;
    private final Map<DirectoryIo, Integer> counts = new ConcurrentHashMap<>();

    CurrentLogs(Map<TopicPartition, PartitionLog> loaded) {
        logs = new ConcurrentHashMap<>(loaded);
        loaded.values().forEach(each -> count(each, 1));
    }

    @Nullable PartitionLog get(TopicPartition partition) {
        return logs.get(partition);
    }

    /// Returns a live, unordered view.
    Collection<PartitionLog> all() {
        return Collections.unmodifiableCollection(logs.values());
    }

    int countIn(LogDirectory directory) {
        return counts.getOrDefault(directory.io(), 0);
    }

    /// Adds a log, or replaces that of its partition.
    void put(PartitionLog log) {
        count(log, 1);
        count(logs.put(log.topicPartition(), log), -1);
    }

    @Nullable PartitionLog remove(TopicPartition partition) {
        PartitionLog removed = logs.remove(partition);
        count(removed, -1);
        return removed;
    }

    /// Removes a log unless another has replaced it.
    void remove(PartitionLog log) {
        if (logs.remove(log.topicPartition(), log)) {
            count(log, -1);
        }
    }

    private void count(@Nullable PartitionLog log, int change) {
        if (log != null) {
            counts.merge(log.io(), change, Integer::sum);
        }
    }
}
