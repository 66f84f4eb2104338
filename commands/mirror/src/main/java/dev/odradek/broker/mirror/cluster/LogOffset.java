package dev.odradek.broker.mirror.cluster;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The offsets of a log that ListOffsets returns.
public enum LogOffset {
    START(-2, 0),
    /// The high watermark.
    END(-1, 0),
    LAST_STABLE(-1, 1);

    private final long timestamp;
    private final byte isolationLevel;

    LogOffset(long timestamp, int isolationLevel) {
        this.timestamp = timestamp;
        this.isolationLevel = (byte) isolationLevel;
    }

    /// Queries the leaders in the cluster's current view.
    public CompletableFuture<Results<TopicPartition, Long>> read(
            RemoteCluster cluster, Collection<TopicPartition> partitions) {
        return cluster.sendToLeaders(partitions, Apis.LIST_OFFSETS, this::request, LogOffset::add);
    }

    private ListOffsetsRequest request(Map<String, List<Integer>> topics) {
        var request = new ListOffsetsRequest().replicaId(-1).isolationLevel(isolationLevel);
        topics.forEach((name, indexes) -> {
            var topic = new ListOffsetsTopic().name(name);
            for (int index : indexes) {
                topic.partitions()
                        .add(new ListOffsetsPartition().partitionIndex(index).timestamp(timestamp));
            }
            request.topics().add(topic);
        });
        return request;
    }

    private static void add(ListOffsetsResponse response, Results<TopicPartition, Long> results) {
        for (var topic : response.topics()) {
            for (var each : topic.partitions()) {
                short error =
                        each.errorCode() == 0 && each.offset() < 0
                                ? ErrorCode.OFFSET_NOT_AVAILABLE.code()
                                : each.errorCode();
                results.add(
                        new TopicPartition(topic.name(), each.partitionIndex()),
                        error,
                        null,
                        each.offset());
            }
        }
    }
}
