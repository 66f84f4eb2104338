package org.example;

import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.log.remote.metadata.storage.BrokerReadyCallback;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;

/// Keeps the metadata of remote segments in memory, for a single node. The setting `database` makes
/// its `configure()` fail: `down` as in an outage, and `invalid` as for a wrong value.
public final class HouseCatalog implements RemoteLogMetadataManager, BrokerReadyCallback {
    private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> segments =
            new ConcurrentHashMap<>();
    private final Set<TopicIdPartition> assigned = ConcurrentHashMap.newKeySet();
    private volatile boolean isBrokerReady;

    @Override
    public void configure(Map<String, ?> configs) {
        switch (String.valueOf(configs.get("database"))) {
            case "down" -> throw new UncheckedIOException(new ConnectException("no database"));
            case "invalid" -> throw new ConfigException("database", "invalid", "is no URL");
            default -> System.out.println("HouseCatalog has " + new TreeMap<>(configs));
        }
    }

    @Override
    public void onBrokerReady() {
        isBrokerReady = true;
    }

    @Override
    public void onPartitionLeadershipChanges(
            Set<TopicIdPartition> leaders, Set<TopicIdPartition> followers) {
        assigned.addAll(leaders);
        assigned.addAll(followers);
    }

    @Override
    public void onStopPartitions(Set<TopicIdPartition> partitions) {
        assigned.removeAll(partitions);
    }

    @Override
    public boolean isReady(TopicIdPartition partition) {
        return isBrokerReady && assigned.contains(partition);
    }

    @Override
    public CompletableFuture<Void> addRemoteLogSegmentMetadata(RemoteLogSegmentMetadata segment) {
        segments.put(segment.remoteLogSegmentId(), segment);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> updateRemoteLogSegmentMetadata(
            RemoteLogSegmentMetadataUpdate update) {
        segments.computeIfPresent(
                update.remoteLogSegmentId(), (_, known) -> known.createWithUpdates(update));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(TopicIdPartition partition) {
        return segments.values().stream()
                .filter(segment -> segment.topicIdPartition().equals(partition))
                .iterator();
    }

    @Override
    public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(
            TopicIdPartition partition, int epoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<RemoteLogSegmentMetadata> remoteLogSegmentMetadata(
            TopicIdPartition partition, int epoch, long offset) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Long> highestOffsetForEpoch(TopicIdPartition partition, int epoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> putRemotePartitionDeleteMetadata(
            RemotePartitionDeleteMetadata deletion) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long remoteLogSize(TopicIdPartition partition, int epoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        System.out.println("HouseCatalog is closed");
    }
}
