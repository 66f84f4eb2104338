package dev.odradek.broker.simulation;

import dev.odradek.broker.partition.Partition;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import java.util.Comparator;
import java.util.List;

/// Does what an operator does with `kafka-transactions.sh abort` after a permitted loss of markers
/// or of a coordinator's state.
final class HangingTransactions {
    private final SimCluster cluster;
    private final ClusterClient client;

    HangingTransactions(SimCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.newClient();
    }

    /// Requests the abort of each open transaction that a loss can explain, once.
    void abortAll() {
        boolean hasLostState = cluster.durability.hasLostIn(InternalTopics.TRANSACTION_STATE);
        for (ClusterNode node : cluster.state.nodes()) {
            node.partitions().stream()
                    .filter(each ->
                            each.isLeader()
                                    && (hasLostState
                                            || cluster.durability.hasLost(each.topicPartition())))
                    .sorted(Comparator.comparing(Partition::topicPartition))
                    .forEach(each -> abortAll(node, each));
        }
    }

    private void abortAll(ClusterNode leader, Partition partition) {
        TopicPartition name = partition.topicPartition();
        var topic =
                new WritableTxnMarkerTopic()
                        .name(name.topic())
                        .partitionIndexes(List.of(name.partition()));
        for (ActiveProducer producer : partition.log().activeProducers()) {
            if (producer.transactionFirstOffset() >= 0) {
                var marker =
                        new WritableTxnMarker()
                                .producerId(producer.producerId())
                                .producerEpoch(producer.epoch())
                                .coordinatorEpoch(producer.coordinatorEpoch())
                                .topics(List.of(topic));
                cluster.events.count(ClientEvent.HANGING_TRANSACTION_ABORTED);
                client.send(
                        ClusterPlan.brokerAddress(leader.id),
                        Apis.WRITE_TXN_MARKERS,
                        _ -> new WriteTxnMarkersRequest().markers(List.of(marker)),
                        _ -> {});
            }
        }
    }
}
