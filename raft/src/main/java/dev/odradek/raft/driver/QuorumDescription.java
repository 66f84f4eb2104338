package dev.odradek.raft.driver;

import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftCore;
import dev.odradek.raft.core.ReplicaState;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.DescribeQuorumRequest;
import dev.odradek.wire.message.DescribeQuorumResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Builds the DescribeQuorum response, which only the leader can provide. Source: Kafka class
/// RaftUtil.
final class QuorumDescription {
    private static final int WITH_DIRECTORIES = 2;

    private QuorumDescription() {}

    /// @param nowMs the current time on the core's monotonic clock
    /// @param wallMs the same instant, in milliseconds since the Unix epoch
    static DescribeQuorumResponse of(
            RaftCore core,
            DescribeQuorumRequest request,
            short apiVersion,
            long nowMs,
            long wallMs) {
        if (!isAboutMetadata(request)) {
            return errorResponse(request, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        if (!core.isLeader()) {
            return errorResponse(request, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        var clock = new WallClockMapping(nowMs, wallMs);
        Collection<ReplicaState> voters = core.voterStates().values();
        var response = new DescribeQuorumResponse();
        response.topics()
                .add(
                        new DescribeQuorumResponse.TopicData()
                                .topicName(InternalTopics.CLUSTER_METADATA)
                                .partitions(
                                        List.of(
                                                new DescribeQuorumResponse.PartitionData()
                                                        .leaderId(core.leaderId())
                                                        .leaderEpoch(core.epoch())
                                                        .highWatermark(core.leaderHighWatermark())
                                                        .currentVoters(
                                                                states(
                                                                        core,
                                                                        voters,
                                                                        apiVersion,
                                                                        clock))
                                                        .observers(
                                                                states(
                                                                        core,
                                                                        core.observerStates(nowMs)
                                                                                .values(),
                                                                        apiVersion,
                                                                        clock)))));
        if (apiVersion >= WITH_DIRECTORIES) {
            for (ReplicaState voter : voters) {
                response.nodes().add(node(voter));
            }
        }
        return response;
    }

    private static boolean isAboutMetadata(DescribeQuorumRequest request) {
        return request.topics().size() == 1
                && InboundRequests.isMetadata(request.topics().getFirst().topicName())
                && request.topics().getFirst().partitions().size() == 1
                && request.topics().getFirst().partitions().getFirst().partitionIndex() == 0;
    }

    private static DescribeQuorumResponse errorResponse(
            DescribeQuorumRequest request, ErrorCode error) {
        var response = new DescribeQuorumResponse();
        for (DescribeQuorumRequest.TopicData topic : request.topics()) {
            var partitions = new ArrayList<DescribeQuorumResponse.PartitionData>();
            for (DescribeQuorumRequest.PartitionData partition : topic.partitions()) {
                partitions.add(
                        new DescribeQuorumResponse.PartitionData()
                                .partitionIndex(partition.partitionIndex())
                                .errorCode(error.code())
                                .errorMessage(error.message()));
            }
            response.topics()
                    .add(
                            new DescribeQuorumResponse.TopicData()
                                    .topicName(topic.topicName())
                                    .partitions(partitions));
        }
        return response;
    }

    private static List<DescribeQuorumResponse.ReplicaState> states(
            RaftCore core,
            Collection<ReplicaState> replicas,
            short apiVersion,
            WallClockMapping clock) {
        var states = new ArrayList<DescribeQuorumResponse.ReplicaState>();
        for (ReplicaState replica : replicas) {
            boolean leader = replica.key().id() == core.leaderId();
            var state =
                    new DescribeQuorumResponse.ReplicaState()
                            .replicaId(replica.key().id())
                            .logEndOffset(replica.endOffset())
                            .lastFetchTimestamp(
                                    leader ? clock.wallMs : clock.at(replica.lastFetchMs()))
                            .lastCaughtUpTimestamp(
                                    leader ? clock.wallMs : clock.at(replica.lastCaughtUpMs()));
            if (apiVersion >= WITH_DIRECTORIES) {
                state.replicaDirectoryId(replica.key().directoryId());
            }
            states.add(state);
        }
        return states;
    }

    private static DescribeQuorumResponse.Node node(ReplicaState voter) {
        var listeners = new ArrayList<DescribeQuorumResponse.Listener>();
        for (QuorumEndpoint endpoint : voter.endpoints()) {
            listeners.add(
                    new DescribeQuorumResponse.Listener()
                            .name(endpoint.listener())
                            .host(endpoint.host())
                            .port(endpoint.port()));
        }
        return new DescribeQuorumResponse.Node().nodeId(voter.key().id()).listeners(listeners);
    }

    private record WallClockMapping(long nowMs, long wallMs) {
        /// Converts a time on the core's monotonic clock to wall-clock time.
        ///
        /// @param coreMs the time to convert; -1 means never and is returned unchanged
        long at(long coreMs) {
            return coreMs < 0 ? -1 : wallMs - (nowMs - coreMs);
        }
    }
}
