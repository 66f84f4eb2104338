package dev.odradek.broker.simulation.workload.mirror;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.simulation.workload.mirror.SourceCluster.Topic;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResult;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.ListGroupsResponse.ListedGroup;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseBroker;
import dev.odradek.wire.message.MetadataResponse.MetadataResponsePartition;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartition;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopic;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse.EpochEndOffset;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Builds the responses of one [SourceBroker], except to fetches, from the state of the
/// [SourceCluster].
final class SourceResponses {
    private static final int COORDINATOR = 0;
    private static final long EARLIEST = -2;
    private static final byte TOPIC_CONFIG = 1;

    private final SourceCluster source;
    private final int brokerId;
    private final IntFunction<PeerAddress> addresses;

    SourceResponses(SourceCluster source, int brokerId, IntFunction<PeerAddress> addresses) {
        this.source = source;
        this.brokerId = brokerId;
        this.addresses = addresses;
    }

    MetadataResponse metadata(MetadataRequest request) {
        var response = new MetadataResponse().clusterId("source").controllerId(0);
        for (int id = 0; id < SourceCluster.BROKERS; id++) {
            response.brokers()
                    .add(
                            new MetadataResponseBroker()
                                    .nodeId(id)
                                    .host(addresses.apply(id).host())
                                    .port(addresses.apply(id).port()));
        }
        var named = request.topics();
        return response.topics(
                named == null
                        ? map(source.topics.keySet(), this::describe)
                        : map(named, topic -> describe(String.valueOf(topic.name()))));
    }

    private MetadataResponseTopic describe(String name) {
        var result = new MetadataResponseTopic().name(name);
        Topic topic = source.topics.get(name);
        if (topic == null) {
            return result.errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
        for (SourceLog log : topic.logs()) {
            result.partitions()
                    .add(
                            new MetadataResponsePartition()
                                    .partitionIndex(log.name.partition())
                                    .leaderId(log.leader)
                                    .leaderEpoch(log.epoch()));
        }
        return result.topicId(topic.id());
    }

    ListOffsetsResponse listOffsets(ListOffsetsRequest request) {
        var response = new ListOffsetsResponse();
        for (var topic : request.topics()) {
            response.topics()
                    .add(
                            new ListOffsetsTopicResponse()
                                    .name(topic.name())
                                    .partitions(
                                            map(
                                                    topic.partitions(),
                                                    each ->
                                                            listOffset(
                                                                    topic.name(),
                                                                    each,
                                                                    request.isolationLevel()
                                                                            > 0))));
        }
        return response;
    }

    private ListOffsetsPartitionResponse listOffset(
            String topic, ListOffsetsPartition request, boolean isStable) {
        var result = new ListOffsetsPartitionResponse().partitionIndex(request.partitionIndex());
        SourceLog log = source.log(topic, request.partitionIndex());
        ErrorCode error = errorOf(log, request.currentLeaderEpoch());
        if (log == null || error != ErrorCode.NONE) {
            return result.errorCode(error.code());
        }
        if (request.timestamp() == EARLIEST) {
            return result.offset(log.start);
        }
        // Before KIP-207, a new leader returned a lower offset than its predecessor.
        if (log.highWatermark < log.end && !source.isOld) {
            return result.errorCode(ErrorCode.OFFSET_NOT_AVAILABLE.code());
        }
        return result.offset(isStable ? log.lastStableOffset() : log.highWatermark)
                .leaderEpoch(log.epoch());
    }

    OffsetForLeaderEpochResponse epochEnds(OffsetForLeaderEpochRequest request) {
        var response = new OffsetForLeaderEpochResponse();
        for (var topic : request.topics()) {
            response.topics()
                    .add(
                            new OffsetForLeaderTopicResult()
                                    .topic(topic.topic())
                                    .partitions(
                                            map(
                                                    topic.partitions(),
                                                    each -> epochEnd(topic.topic(), each))));
        }
        return response;
    }

    private EpochEndOffset epochEnd(String topic, OffsetForLeaderPartition request) {
        var result = new EpochEndOffset().partition(request.partition());
        SourceLog log = source.log(topic, request.partition());
        ErrorCode error = errorOf(log, request.currentLeaderEpoch());
        if (log == null || error != ErrorCode.NONE) {
            return result.errorCode(error.code());
        }
        Map.Entry<Integer, Long> end = log.endOf(request.leaderEpoch());
        return result.leaderEpoch(end.getKey()).endOffset(end.getValue());
    }

    ErrorCode errorOf(@Nullable SourceLog log, int epoch) {
        if (log == null) {
            return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (epoch >= 0 && epoch != log.epoch()) {
            return epoch < log.epoch()
                    ? ErrorCode.FENCED_LEADER_EPOCH
                    : ErrorCode.UNKNOWN_LEADER_EPOCH;
        }
        return log.leader == brokerId ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    DescribeConfigsResponse configs(DescribeConfigsRequest request) {
        var response = new DescribeConfigsResponse();
        for (var resource : request.resources()) {
            var result =
                    new DescribeConfigsResult()
                            .resourceType(resource.resourceType())
                            .resourceName(resource.resourceName());
            if (source.topics.get(resource.resourceName()) instanceof Topic topic) {
                result.configs(
                        List.of(
                                config(
                                        "cleanup.policy",
                                        topic.isCompacted() ? "compact" : "delete"),
                                config("delete.retention.ms", Long.toString(topic.tombstoneMs())),
                                config("max.message.bytes", "100000"),
                                config("segment.ms", "3000")));
            } else {
                result.errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
            }
            response.results().add(result);
        }
        return response;
    }

    private static DescribeConfigsResourceResult config(String name, String value) {
        return new DescribeConfigsResourceResult()
                .name(name)
                .value(value)
                .configSource(TOPIC_CONFIG);
    }

    ListGroupsResponse groups() {
        var group =
                new ListedGroup()
                        .groupId(SourceCluster.GROUP)
                        .protocolType("consumer")
                        .groupState("Empty")
                        .groupType("classic");
        return new ListGroupsResponse()
                .groups(brokerId == COORDINATOR ? List.of(group) : List.of());
    }

    DescribeGroupsResponse emptyGroup() {
        var group =
                new DescribeGroupsResponse.DescribedGroup()
                        .groupId(SourceCluster.GROUP)
                        .groupState("Empty");
        return new DescribeGroupsResponse().groups(List.of(group));
    }

    OffsetFetchResponse offsets(OffsetFetchRequest request) {
        var response = new OffsetFetchResponse();
        if (!request.groups().isEmpty()) {
            return response.groups(List.of(batchedOffsets()));
        }
        source.offsets.forEach((name, commit) -> {
            var partition =
                    new OffsetFetchResponsePartition()
                            .partitionIndex(name.partition())
                            .committedOffset(commit.offset())
                            .committedLeaderEpoch(0)
                            .metadata(commit.metadata());
            response.topics()
                    .add(
                            new OffsetFetchResponseTopic()
                                    .name(name.topic())
                                    .partitions(List.of(partition)));
        });
        return response;
    }

    private OffsetFetchResponseGroup batchedOffsets() {
        var group = new OffsetFetchResponseGroup().groupId(SourceCluster.GROUP);
        source.offsets.forEach((name, commit) -> {
            var partition =
                    new OffsetFetchResponsePartitions()
                            .partitionIndex(name.partition())
                            .committedOffset(commit.offset())
                            .committedLeaderEpoch(0)
                            .metadata(commit.metadata());
            group.topics()
                    .add(
                            new OffsetFetchResponseTopics()
                                    .name(name.topic())
                                    .partitions(List.of(partition)));
        });
        return group;
    }

    private static <T, R> List<R> map(Collection<T> items, Function<T, R> mapper) {
        return items.stream().map(mapper).toList();
    }
}
