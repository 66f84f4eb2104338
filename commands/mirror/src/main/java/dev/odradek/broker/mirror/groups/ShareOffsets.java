package dev.odradek.broker.mirror.groups;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.wire.AlterShareGroupOffsetsMessages;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Reads and sets the start offsets of share groups (KIP-932), as if they were committed offsets
/// without metadata. No API reveals which records after a start offset are acknowledged.
final class ShareOffsets {
    private ShareOffsets() {}

    /// Adds the start offsets of `groups` to `results`.
    static CompletableFuture<?> fetch(
            RemoteCluster cluster,
            PeerAddress coordinator,
            List<String> groups,
            Results<String, Map<TopicPartition, Committed>> results) {
        var request = new DescribeShareGroupOffsetsRequest();
        for (String id : groups) {
            request.groups()
                    .add(new DescribeShareGroupOffsetsRequestGroup().groupId(id).topics(null));
        }
        return cluster.send(coordinator, Apis.DESCRIBE_SHARE_GROUP_OFFSETS, _ -> request)
                .thenAccept(response -> response.groups().forEach(group -> add(group, results)));
    }

    private static void add(
            DescribeShareGroupOffsetsResponseGroup group,
            Results<String, Map<TopicPartition, Committed>> results) {
        var offsets = new TreeMap<TopicPartition, Committed>();
        for (var topic : group.topics()) {
            for (var each : topic.partitions()) {
                if (each.errorCode() != 0) {
                    results.fail(
                            group.groupId(), ErrorCode.of(each.errorCode()), each.errorMessage());
                } else if (each.startOffset() >= 0) {
                    offsets.put(
                            new TopicPartition(topic.topicName(), each.partitionIndex()),
                            new Committed(each.startOffset(), "", -1));
                }
            }
        }
        results.add(group.groupId(), group.errorCode(), group.errorMessage(), offsets);
    }

    /// Sets start offsets, and returns the first error. The coordinator rejects the request if the
    /// group has members.
    static CompletableFuture<ErrorCode> alter(
            RemoteCluster target,
            PeerAddress coordinator,
            String group,
            Map<TopicPartition, Committed> offsets) {
        var starts = new TreeMap<TopicPartition, Long>();
        offsets.forEach((partition, start) -> starts.put(partition, start.offset()));
        var request = AlterShareGroupOffsetsMessages.request(group, starts);
        return target.send(coordinator, Apis.ALTER_SHARE_GROUP_OFFSETS, _ -> request)
                .thenApply(ShareOffsets::firstError);
    }

    private static ErrorCode firstError(AlterShareGroupOffsetsResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(each -> each.errorCode() != 0)
                .map(each -> ErrorCode.of(each.errorCode()))
                .findFirst()
                .orElse(ErrorCode.of(response.errorCode()));
    }
}
