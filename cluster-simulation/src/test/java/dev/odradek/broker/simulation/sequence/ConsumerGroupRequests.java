package dev.odradek.broker.simulation.sequence;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupDescribeRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import dev.odradek.wire.message.DeleteGroupsRequest;
import java.util.List;
import java.util.SplittableRandom;

/// Two members of a consumer group (KIP-848), of which one joins and leaves, and a group that has
/// only offsets.
final class ConsumerGroupRequests implements RequestFamily {
    private static final String GROUP = "consumer";
    private static final String OFFSETS_GROUP = "offsets";
    private static final String STEADY = "steady";
    private static final String PASSING = "passing";
    private static final int JOIN = 0;
    private static final int LEAVE = -1;

    private final SplittableRandom random;
    private final int epoch;

    ConsumerGroupRequests(SequenceCluster cluster, SplittableRandom random) {
        this.random = random;
        int joined = cluster.call(heartbeat(STEADY, JOIN)).memberEpoch();
        cluster.settle();
        this.epoch = cluster.call(heartbeat(STEADY, joined)).memberEpoch();
    }

    @Override
    public void draw(Steps steps) {
        List<Step<?, ?>> reads = inspections();
        steps.add(
                switch (random.nextInt(8)) {
                    case 0, 1 -> heartbeat(STEADY, epoch);
                    case 2 -> heartbeat(PASSING, JOIN);
                    case 3 -> heartbeat(PASSING, LEAVE);
                    case 4 -> OffsetRequests.commit(GROUP, STEADY, epoch, random.nextInt(100));
                    case 5 -> OffsetRequests.commit(OFFSETS_GROUP, "", -1, random.nextInt(100));
                    case 6 ->
                            Step.of(
                                    Apis.DELETE_GROUPS,
                                    new DeleteGroupsRequest().groupsNames(List.of(OFFSETS_GROUP)));
                    default -> reads.getFirst();
                });
        if (random.nextBoolean()) {
            steps.add(reads.get(random.nextInt(reads.size())));
        }
    }

    private static Step<?, ConsumerGroupHeartbeatResponse> heartbeat(String memberId, int epoch) {
        var request =
                new ConsumerGroupHeartbeatRequest()
                        .groupId(GROUP)
                        .memberId(memberId)
                        .memberEpoch(epoch);
        if (epoch == JOIN) {
            request.rebalanceTimeoutMs(SequenceCluster.NEVER_MS)
                    .subscribedTopicNames(List.of(RecordRequests.TOPIC))
                    .topicPartitions(List.of());
        }
        return Step.of(Apis.CONSUMER_GROUP_HEARTBEAT, request);
    }

    @Override
    public List<Step<?, ?>> inspections() {
        return List.of(
                Step.of(
                        Apis.CONSUMER_GROUP_DESCRIBE,
                        new ConsumerGroupDescribeRequest().groupIds(List.of(GROUP))),
                OffsetRequests.fetch(GROUP),
                OffsetRequests.fetch(OFFSETS_GROUP));
    }
}
