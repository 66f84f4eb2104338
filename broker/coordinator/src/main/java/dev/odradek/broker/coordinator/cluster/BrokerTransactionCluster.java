package dev.odradek.broker.coordinator.cluster;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.MarkerSender;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.groups.transaction.TransactionCluster;
import dev.odradek.groups.transaction.TransactionMarkers;
import dev.odradek.metadata.Feature;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import java.util.function.Consumer;

/// The transaction coordinator's view of the cluster.
public record BrokerTransactionCluster(
        MetadataCache cluster,
        CoordinatorRuntime<?> groups,
        ProducerIds producerIds,
        MarkerSender markers)
        implements TransactionCluster {
    @Override
    public short transactionVersion() {
        return cluster.image().features().level(Feature.TRANSACTION_VERSION);
    }

    @Override
    public int offsetsPartitionOf(String groupId) {
        return groups.partitionFor(groupId);
    }

    @Override
    public void nextProducerId(ProducerIdCallback callback) {
        producerIds.next(callback::onProducerId);
    }

    @Override
    public void writeMarkers(
            TransactionMarkers ended, Consumer<Map<TopicPartition, ErrorCode>> onResults) {
        markers.write(ended, onResults);
    }
}
