package dev.odradek.broker.share.deadletter;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.replica.PartitionIoPart;
import dev.odradek.broker.share.deadletter.DeadLetterRoute.Destination;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;
import io.netty.buffer.ByteBuf;
import javax.security.auth.callback.Callback;
import org.jspecify.annotations.Nullable;

/// Appends to the dead-letter partitions that this broker leads, and sends Produce requests to
/// other leaders. These use the inter-broker listener, so the leader authorizes this broker's
/// principal.
///
/// Thread-safe.
public final class ClusterDeadLetterTopics implements DeadLetterTopics {
    private static final short ACKS_ALL = -1;

    /// The partition count or replication factor that selects the controller's default.
    private static final short CONTROLLER_DEFAULT = -1;

    private final NodeContext node;
    private final PartitionLookup lookup;
    private final PartitionIoPart io;
    private final ControllerClient controller;
    private final int timeoutMs;

    /// @param timeoutMs how long another node may take to respond
    public ClusterDeadLetterTopics(
            NodeContext node,
            PartitionLookup lookup,
            PartitionIoPart io,
            ControllerClient controller,
            int timeoutMs) {
        this.node = node;
        this.lookup = lookup;
        this.io = io;
        this.controller = controller;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public DeadLetterRoute route(String groupId, int sourcePartition) {
        return DeadLetterRoute.find(node.image(), node.live().current(), groupId, sourcePartition);
    }

    @Override
    public boolean isDeadLetterTopic(String topic) {
        return TopicConfig.of(node.live().current(), node.image().configs().ofTopic(topic))
                .get(TopicSettings.DLQ_GROUP_ENABLE);
    }

    @Override
    public void create(String name, Callback callback) {
        var topic =
                new CreatableTopic()
                        .name(name)
                        .numPartitions(CONTROLLER_DEFAULT)
                        .replicationFactor(CONTROLLER_DEFAULT);
        topic.configs()
                .add(
                        new CreatableTopicConfig()
                                .name(TopicSettings.DLQ_GROUP_ENABLE.name())
                                .value("true"));
        topic.configs()
                .add(
                        new CreatableTopicConfig()
                                .name(TopicSettings.MESSAGE_TIMESTAMP_TYPE.name())
                                .value("CreateTime"));
        var request = new CreateTopicsRequest().timeoutMs(timeoutMs);
        request.topics().add(topic);
        controller.createTopics(
                request,
                response -> {
                    for (var result : response.topics()) {
                        callback.onResult(ErrorCode.of(result.errorCode()), result.errorMessage());
                    }
                });
    }

    @Override
    public void produce(Destination destination, ByteBuf batch, Callback callback) {
        if (destination.leaderId() != node.nodeId()) {
            send(destination, batch, callback);
            return;
        }
        switch (lookup.find(destination.topicId(), "", destination.partition().partition(), true)) {
            case PartitionLookup.NotHosted(ErrorCode error) -> callback.onResult(error, null);
            // Batches would otherwise accumulate in the queue of the blocked workers.
            case PartitionLookup.Found(Partition partition) when partition.log().isStalled() ->
                    callback.onResult(
                            ErrorCode.KAFKA_STORAGE_ERROR, "its log directory is stalled");
            case PartitionLookup.Found(Partition partition) -> {
                try {
                    partition
                            .log()
                            .io()
                            .requests()
                            .execute(() -> append(partition, batch, callback));
                } catch (QueueClosedException e) {
                    callback.onResult(
                            ErrorCode.NOT_LEADER_OR_FOLLOWER, "the node is shutting down");
                }
            }
        }
    }

    private void append(Partition partition, ByteBuf batch, Callback callback) {
        int leaderEpoch = partition.leadership().epoch();
        long nowNanos = node.clock().nanoTime();
        switch (io.appender()
                .append(partition, batch, true, true, VerificationGuard.NONE, nowNanos, _ -> {})) {
            case BatchAppender.Appended appended ->
                    partition.whenCommitted(
                            appended.lastOffset() + 1,
                            leaderEpoch,
                            error -> callback.onResult(error, null));
            case BatchAppender.Rejected rejected ->
                    callback.onResult(rejected.error(), rejected.message());
        }
    }

    private void send(Destination destination, ByteBuf batch, Callback callback) {
        var topic =
                new TopicProduceData()
                        .name(destination.partition().topic())
                        .topicId(destination.topicId());
        topic.partitionData()
                .add(
                        new PartitionProduceData()
                                .index(destination.partition().partition())
                                .records(new BufferedRecords(batch)));
        var request = new ProduceRequest().acks(ACKS_ALL).timeoutMs(timeoutMs);
        request.topicData().add(topic);
        BrokerClient.of(node, ChannelNames.DEAD_LETTERS, timeoutMs)
                .send(
                        destination.leaderId(),
                        Apis.PRODUCE,
                        request,
                        response -> report(response, callback),
                        e -> callback.onResult(e.error(), e.reason()));
    }

    private static void report(ProduceResponse response, Callback callback) {
        var result =
                response.responses().stream()
                        .flatMap(topic -> topic.partitionResponses().stream())
                        .findFirst()
                        .orElse(null);
        if (result == null) {
            callback.onResult(ErrorCode.UNKNOWN_SERVER_ERROR, "the response is empty");
        } else {
            callback.onResult(ErrorCode.of(result.errorCode()), messageOf(result));
        }
    }

    /// Prefers the first record's error, because only that one names the accepted timestamps.
    private static @Nullable String messageOf(ProduceResponse.PartitionProduceResponse result) {
        return result.recordErrors().isEmpty()
                ? result.errorMessage()
                : result.recordErrors().getFirst().batchIndexErrorMessage();
    }
}
