package dev.odradek.broker.mirror.topics;

import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersRequest.TopicRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import dev.odradek.wire.message.WriteTxnMarkersResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A transaction that is open in a mirror: its records were copied, but its commit or abort marker
/// was not. The `stop` command aborts it.
///
/// @param producerId the producer ID in the mirror, not in the source
public record UnfinishedTransaction(
        TopicPartition partition,
        long producerId,
        int producerEpoch,
        int coordinatorEpoch,
        long firstOffset) {
    /// Lists the open transactions of copied producers in these partitions of the target.
    public static CompletableFuture<Results<TopicPartition, List<UnfinishedTransaction>>> find(
            RemoteCluster target, Collection<TopicPartition> partitions) {
        return target.sendToLeaders(
                partitions,
                Apis.DESCRIBE_PRODUCERS,
                topics -> {
                    var request = new DescribeProducersRequest();
                    topics.forEach((name, indexes) ->
                            request.topics()
                                    .add(new TopicRequest().name(name).partitionIndexes(indexes)));
                    return request;
                },
                UnfinishedTransaction::addOpen);
    }

    private static void addOpen(
            DescribeProducersResponse response,
            Results<TopicPartition, List<UnfinishedTransaction>> results) {
        for (var topic : response.topics()) {
            for (var each : topic.partitions()) {
                var partition = new TopicPartition(topic.name(), each.partitionIndex());
                var open = new ArrayList<UnfinishedTransaction>();
                for (var producer : each.activeProducers()) {
                    // List only the transactions of copied producer IDs. Clients may already be
                    // writing their own transactions, if another `stop` command has already made
                    // the topic writable.
                    if (producer.currentTxnStartOffset() >= 0
                            && producer.producerId() >= TopicMirror.PRODUCER_ID_MIN) {
                        open.add(
                                new UnfinishedTransaction(
                                        partition,
                                        producer.producerId(),
                                        producer.producerEpoch(),
                                        Math.max(0, producer.coordinatorEpoch()),
                                        producer.currentTxnStartOffset()));
                    }
                }
                results.add(partition, each.errorCode(), each.errorMessage(), open);
            }
        }
    }

    static CompletableFuture<Results<TopicPartition, Boolean>> abort(
            RemoteCluster target, List<UnfinishedTransaction> open) {
        return target.sendToLeaders(
                open.stream().map(UnfinishedTransaction::partition).distinct().toList(),
                Apis.WRITE_TXN_MARKERS,
                led ->
                        new WriteTxnMarkersRequest()
                                .markers(
                                        open.stream()
                                                .filter(each -> each.isIn(led))
                                                .map(UnfinishedTransaction::abortMarker)
                                                .toList()),
                UnfinishedTransaction::addAborted);
    }

    private boolean isIn(Map<String, List<Integer>> topics) {
        return topics.getOrDefault(partition.topic(), List.of()).contains(partition.partition());
    }

    private WritableTxnMarker abortMarker() {
        var topic =
                new WritableTxnMarkerTopic()
                        .name(partition.topic())
                        .partitionIndexes(List.of(partition.partition()));
        return new WritableTxnMarker()
                .producerId(producerId)
                .producerEpoch((short) producerEpoch)
                .coordinatorEpoch(coordinatorEpoch)
                .transactionResult(false)
                .topics(List.of(topic));
    }

    private static void addAborted(
            WriteTxnMarkersResponse response, Results<TopicPartition, Boolean> results) {
        for (var marker : response.markers()) {
            for (var topic : marker.topics()) {
                for (var each : topic.partitions()) {
                    results.add(
                            new TopicPartition(topic.name(), each.partitionIndex()),
                            each.errorCode(),
                            null,
                            true);
                }
            }
        }
    }
}
