package dev.odradek.broker.simulation.sequence;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.SyncGroupRequest;
import java.util.List;
import java.util.SplittableRandom;

/// A member of a classic group. Its joins and syncs wait for the leader, which is another client.
final class ClassicGroupRequests implements RequestFamily {
    private static final String GROUP = "classic";
    private static final String PROTOCOL_TYPE = "test";
    private static final String PROTOCOL = "any";

    private final SequenceCluster cluster;
    private final SplittableRandom random;
    private final String leaderId;
    private final String memberId;
    private int generation;
    private boolean needsSync = true;

    ClassicGroupRequests(SequenceCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
        leaderId = cluster.call(join("")).memberId();
        cluster.call(join(leaderId));
        memberId = cluster.call(join("")).memberId();
        cluster.send(join(memberId));
        cluster.settle();
        generation = cluster.call(join(leaderId)).generationId();
    }

    @Override
    public void draw(Steps steps) {
        if (needsSync && random.nextInt(4) > 0) {
            Step<?, ?> ofLeader = sync(leaderId);
            steps.add(sync(memberId).whileWaiting(() -> cluster.send(ofLeader)));
            needsSync = false;
        } else if (random.nextInt(3) == 0) {
            Step<?, ?> ofLeader = join(leaderId);
            steps.add(join(memberId).whileWaiting(() -> cluster.send(ofLeader)));
            generation++;
            needsSync = true;
        }
        List<Step<?, ?>> reads = inspections();
        steps.add(
                switch (random.nextInt(4)) {
                    case 0, 1 ->
                            OffsetRequests.commit(GROUP, memberId, generation, random.nextInt(100));
                    case 2 ->
                            Step.of(
                                    Apis.HEARTBEAT,
                                    new HeartbeatRequest()
                                            .groupId(GROUP)
                                            .memberId(memberId)
                                            .generationId(generation));
                    default -> reads.get(random.nextInt(reads.size()));
                });
    }

    /// The metadata differs in each generation, so that a join starts a rebalance.
    private Step<?, JoinGroupResponse> join(String id) {
        var protocol =
                new JoinGroupRequest.JoinGroupRequestProtocol()
                        .name(PROTOCOL)
                        .metadata(new byte[generation]);
        return Step.of(
                Apis.JOIN_GROUP,
                new JoinGroupRequest()
                        .groupId(GROUP)
                        .memberId(id)
                        .sessionTimeoutMs(SequenceCluster.NEVER_MS)
                        .rebalanceTimeoutMs(SequenceCluster.NEVER_MS)
                        .protocolType(PROTOCOL_TYPE)
                        .protocols(List.of(protocol)));
    }

    private Step<?, ?> sync(String id) {
        var assignment =
                new SyncGroupRequest.SyncGroupRequestAssignment()
                        .memberId(memberId)
                        .assignment(new byte[generation]);
        return Step.of(
                Apis.SYNC_GROUP,
                new SyncGroupRequest()
                        .groupId(GROUP)
                        .memberId(id)
                        .generationId(generation)
                        .protocolType(PROTOCOL_TYPE)
                        .protocolName(PROTOCOL)
                        .assignments(id.equals(leaderId) ? List.of(assignment) : List.of()));
    }

    @Override
    public List<Step<?, ?>> inspections() {
        return List.of(
                OffsetRequests.fetch(GROUP),
                Step.of(Apis.DESCRIBE_GROUPS, new DescribeGroupsRequest().groups(List.of(GROUP))),
                Step.of(Apis.LIST_GROUPS, new ListGroupsRequest()));
    }
}
