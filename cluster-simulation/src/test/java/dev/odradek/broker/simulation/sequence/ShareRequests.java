package dev.odradek.broker.simulation.sequence;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.List;
import java.util.SplittableRandom;

/// A member of a share group, with its share session.
final class ShareRequests implements RequestFamily {
    static final String GROUP = "share";

    private static final TopicPartition PARTITION = new TopicPartition("shared", 0);
    private static final String MEMBER = new Uuid(1, 1).toString();
    private static final byte ACCEPT = 1;
    private static final byte REJECT = 3;
    private static final int FIRST_RECORDS = 2;
    private static final int RECORDS_MAX = 100;

    private final SequenceCluster cluster;
    private final SplittableRandom random;
    private final Uuid topicId;
    private final int memberEpoch;
    private int sessionEpoch;
    private long nextValue;
    private long acknowledged;

    ShareRequests(SequenceCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
        topicId = cluster.createTopic(PARTITION.topic(), 1);
        for (int i = 0; i < FIRST_RECORDS; i++) {
            cluster.call(write());
        }
        int joined = cluster.call(heartbeat(0)).memberEpoch();
        cluster.settle();
        memberEpoch = cluster.call(heartbeat(joined)).memberEpoch();
    }

    @Override
    public void draw(Steps steps) {
        List<Step<?, ?>> reads = inspections();
        switch (sessionEpoch == 0 ? 0 : random.nextInt(7)) {
            case 0, 1 -> {
                Step<?, ?> write = write();
                steps.add(fetch().whileWaiting(() -> cluster.send(write)));
            }
            case 2, 3 -> steps.add(acknowledge());
            case 4 -> steps.add(write());
            case 5 -> steps.add(heartbeat(memberEpoch));
            default -> steps.add(reads.get(random.nextInt(reads.size())));
        }
    }

    private Step<?, ?> write() {
        return RecordRequests.write(PARTITION, nextValue++, -1);
    }

    private static Step<?, ShareGroupHeartbeatResponse> heartbeat(int epoch) {
        return Step.of(
                Apis.SHARE_GROUP_HEARTBEAT,
                new ShareGroupHeartbeatRequest()
                        .groupId(GROUP)
                        .memberId(MEMBER)
                        .memberEpoch(epoch)
                        .subscribedTopicNames(epoch == 0 ? List.of(PARTITION.topic()) : null));
    }

    private Step<?, ?> fetch() {
        var topic = new ShareFetchRequest.FetchTopic().topicId(topicId);
        topic.partitions().add(new ShareFetchRequest.FetchPartition());
        return Step.of(
                Apis.SHARE_FETCH,
                new ShareFetchRequest()
                        .groupId(GROUP)
                        .memberId(MEMBER)
                        .shareSessionEpoch(sessionEpoch++)
                        .maxWaitMs(2 * SequenceCluster.WAITING_MS)
                        .minBytes(1)
                        .maxRecords(RECORDS_MAX)
                        .batchSize(RECORDS_MAX)
                        .topics(List.of(topic)));
    }

    /// Accepts, releases or rejects the next record, which may not be acquired yet.
    private Step<?, ?> acknowledge() {
        long offset = acknowledged++;
        var partition = new ShareAcknowledgeRequest.AcknowledgePartition();
        partition
                .acknowledgementBatches()
                .add(
                        new ShareAcknowledgeRequest.AcknowledgementBatch()
                                .firstOffset(offset)
                                .lastOffset(offset)
                                .acknowledgeTypes(
                                        List.of((byte) random.nextInt(ACCEPT, REJECT + 1))));
        var topic =
                new ShareAcknowledgeRequest.AcknowledgeTopic()
                        .topicId(topicId)
                        .partitions(List.of(partition));
        return Step.of(
                Apis.SHARE_ACKNOWLEDGE,
                new ShareAcknowledgeRequest()
                        .groupId(GROUP)
                        .memberId(MEMBER)
                        .shareSessionEpoch(sessionEpoch++)
                        .topics(List.of(topic)));
    }

    @Override
    public List<Step<?, ?>> inspections() {
        var group =
                new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup()
                        .groupId(GROUP)
                        .topics(null);
        return List.of(
                Step.of(
                        Apis.DESCRIBE_SHARE_GROUP_OFFSETS,
                        new DescribeShareGroupOffsetsRequest().groups(List.of(group))),
                Step.of(
                        Apis.SHARE_GROUP_DESCRIBE,
                        new ShareGroupDescribeRequest().groupIds(List.of(GROUP))));
    }
}
