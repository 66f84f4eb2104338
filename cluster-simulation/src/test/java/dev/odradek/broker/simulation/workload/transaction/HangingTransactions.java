package dev.odradek.broker.simulation.workload.transaction;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.TransactionHistory;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Does what an operator does with `kafka-transactions.sh abort` after a permitted loss of markers
/// or of a coordinator's state.
public final class HangingTransactions {
    /// Longer than any transaction's timeout, so that the operator aborts no running one.
    private static final long PATIENCE_MS = 20_000;

    private final Map<Map.Entry<TopicPartition, ActiveProducer>, Long> firstSeenMs =
            new HashMap<>();
    private final SimCluster cluster;
    private final ClusterClient client;

    HangingTransactions(SimCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.newClient();
    }

    /// Requests the abort of each stalled transaction that a loss can explain, once.
    void abortAll(TransactionHistory history) {
        boolean hasLostState = cluster.durability.hasLostIn(InternalTopics.TRANSACTION_STATE);
        for (ClusterNode node : cluster.state.nodes()) {
            node.partitions().stream()
                    .filter(each ->
                            each.isLeader()
                                    && (hasLostState
                                            || cluster.durability.hasLost(each.topicPartition())))
                    .sorted(Comparator.comparing(Partition::topicPartition))
                    .forEach(each -> abortAll(node, each, history));
        }
    }

    private void abortAll(ClusterNode leader, Partition partition, TransactionHistory history) {
        TopicPartition name = partition.topicPartition();
        for (ActiveProducer producer : partition.log().activeProducers()) {
            long nowMs = cluster.clock.monotonicMs();
            if (producer.transactionFirstOffset() >= 0
                    && nowMs - firstSeenMs.computeIfAbsent(Map.entry(name, producer), _ -> nowMs)
                            >= PATIENCE_MS) {
                cluster.events.count(ClientEvent.HANGING_TRANSACTION_ABORTED);
                history.onOperatorAbort(name, producer.producerId(), producer.epoch());
                client.send(
                        ClusterPlan.brokerAddress(leader.id),
                        Apis.WRITE_TXN_MARKERS,
                        _ -> abortRequest(name, producer),
                        _ -> {});
            }
        }
    }

    public static WriteTxnMarkersRequest abortRequest(
            TopicPartition name, ActiveProducer producer) {
        var topic =
                new WritableTxnMarkerTopic()
                        .name(name.topic())
                        .partitionIndexes(List.of(name.partition()));
        var marker =
                new WritableTxnMarker()
                        .producerId(producer.producerId())
                        .producerEpoch(producer.epoch())
                        .coordinatorEpoch(producer.coordinatorEpoch())
                        .topics(List.of(topic));
        return new WriteTxnMarkersRequest().markers(List.of(marker));
    }
}
