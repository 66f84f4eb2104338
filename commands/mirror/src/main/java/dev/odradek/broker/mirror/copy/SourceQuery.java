package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest.DescribeConfigsResource;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResult;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/// An [Exchange] that reads offsets, epochs, topic IDs or configs from a leader of the source.
final class SourceQuery extends Exchange {
    private static final int CONSUMER = -1;
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final byte TOPIC_RESOURCE = 2;

    SourceQuery(CopyConnection connection, List<PartitionCopy> partitions, Listener listener) {
        super(connection, partitions, listener);
    }

    @Override
    void sendRequest() {
        switch (call) {
            case READ_START, READ_END -> listOffsets();
            case CHECK_EPOCH -> checkEpochs();
            case CHECK_TOPIC -> describeTopics();
            case READ_RETENTION -> describeConfigs();
            default -> throw new BrokenInvariantException(call + " is not a query");
        }
    }

    private void listOffsets() {
        var topics =
                byTopic(
                        partitions,
                        copy ->
                                new ListOffsetsPartition()
                                        .partitionIndex(copy.id().partition())
                                        .currentLeaderEpoch(copy.route(call).epoch())
                                        .timestamp(call == CopyCall.READ_END ? LATEST : EARLIEST),
                        (first, all) ->
                                new ListOffsetsTopic().name(first.id().topic()).partitions(all));
        var request =
                new ListOffsetsRequest().replicaId(CONSUMER).timeoutMs(TIMEOUT_MS).topics(topics);
        send(Apis.LIST_OFFSETS, request, this::onOffsets);
    }

    private int onOffsets(ListOffsetsResponse response) {
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                Pending asked = take(topic.name(), result.partitionIndex());
                if (asked == null || !succeeded(asked, result.errorCode())) {
                    continue;
                }
                if (call == CopyCall.READ_END) {
                    asked.copy().onSourceEnd(result.offset());
                } else {
                    asked.copy().onSourceStart(Math.max(0, result.offset()));
                }
            }
        }
        return response.throttleTimeMs();
    }

    private void checkEpochs() {
        var topics =
                byTopic(
                        partitions,
                        copy ->
                                new OffsetForLeaderPartition()
                                        .partition(copy.id().partition())
                                        .currentLeaderEpoch(copy.route(call).epoch())
                                        .leaderEpoch(copy.copiedEpoch()),
                        (first, all) ->
                                new OffsetForLeaderTopic()
                                        .topic(first.id().topic())
                                        .partitions(all));
        var request = new OffsetForLeaderEpochRequest().replicaId(CONSUMER).topics(topics);
        send(Apis.OFFSET_FOR_LEADER_EPOCH, request, this::onEpochs);
    }

    private int onEpochs(OffsetForLeaderEpochResponse response) {
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                Pending asked = take(topic.topic(), result.partition());
                // Before Kafka 2.3, OffsetForLeaderEpoch needs the ClusterAction permission. If it
                // is denied, skip the epoch check: the last batch is still compared.
                boolean isDenied =
                        result.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code();
                if (asked != null && (isDenied || succeeded(asked, result.errorCode()))) {
                    asked.copy().onEpochEnd(isDenied ? -1 : result.endOffset());
                }
            }
        }
        return response.throttleTimeMs();
    }

    private void describeTopics() {
        var topics = topicNames().map(name -> new MetadataRequestTopic().name(name)).toList();
        var request = new MetadataRequest().topics(topics).allowAutoTopicCreation(false);
        send(Apis.METADATA, request, this::onTopics);
    }

    private int onTopics(MetadataResponse response) {
        var topics = new HashMap<String, MetadataResponseTopic>();
        response.topics().forEach(topic -> topics.put(topic.name(), topic));
        for (PartitionCopy copy : partitions) {
            if (topics.get(copy.id().topic()) instanceof MetadataResponseTopic topic
                    && take(copy.id().topic(), copy.id().partition()) instanceof Pending asked
                    && succeeded(asked, topic.errorCode())) {
                copy.onTopicId(topic.topicId());
            }
        }
        return response.throttleTimeMs();
    }

    private void describeConfigs() {
        var resources =
                topicNames()
                        .map(name ->
                                new DescribeConfigsResource()
                                        .resourceType(TOPIC_RESOURCE)
                                        .resourceName(name)
                                        .configurationKeys(TombstoneRetention.CONFIGS))
                        .toList();
        var request = new DescribeConfigsRequest().resources(resources);
        send(Apis.DESCRIBE_CONFIGS, request, this::onConfigs);
    }

    private int onConfigs(DescribeConfigsResponse response) {
        var topics = new HashMap<String, DescribeConfigsResult>();
        response.results().forEach(topic -> topics.put(topic.resourceName(), topic));
        for (PartitionCopy copy : partitions) {
            if (topics.get(copy.id().topic()) instanceof DescribeConfigsResult topic
                    && take(copy.id().topic(), copy.id().partition()) instanceof Pending asked
                    && succeeded(asked, topic.errorCode())) {
                var values = new HashMap<String, String>();
                topic.configs().stream()
                        .filter(config -> config.value() != null)
                        .forEach(config -> values.put(config.name(), config.value()));
                copy.onRetention(values, asked.offset());
            }
        }
        return response.throttleTimeMs();
    }

    private Stream<String> topicNames() {
        return partitions.stream().map(copy -> copy.id().topic()).distinct();
    }
}
