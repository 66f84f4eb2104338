package dev.odradek.broker.simulation.workload.slow;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import java.util.List;
import java.util.SplittableRandom;

/// Commits offsets for a group whose coordinator is on one partition of `__consumer_offsets`.
final class CoordinatorProbe extends LatencyProbe {
    /// `offsets.topic.num.partitions`.
    static final int SHARDS = 3;

    private final String groupId;
    private final String topic;
    private final Uuid topicId;
    private long offset;

    /// @param topic the topic for whose first partition offsets are committed
    CoordinatorProbe(
            PartitionHealth target,
            ClusterClient client,
            String topic,
            Uuid topicId,
            SplittableRandom random) {
        super(target, client, random);
        // The hash of a single character is its code.
        this.groupId =
                Character.toString(
                        'a' + Math.floorMod(target.partition().partition() - 'a', SHARDS));
        this.topic = topic;
        this.topicId = topicId;
    }

    @Override
    public void sendRequest() {
        var partition =
                new OffsetCommitRequest.OffsetCommitRequestPartition().committedOffset(++offset);
        var committed =
                new OffsetCommitRequest.OffsetCommitRequestTopic()
                        .name(topic)
                        .topicId(topicId)
                        .partitions(List.of(partition));
        send(
                "OffsetCommit",
                Apis.OFFSET_COMMIT,
                new OffsetCommitRequest().groupId(groupId).topics(List.of(committed)),
                target.isHealthy(),
                response -> response.topics().getFirst().partitions().getFirst().errorCode());
    }
}
