package dev.odradek.broker.health;

import dev.odradek.broker.node.NodeProblem;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeQuorumResponse;
import dev.odradek.wire.message.DescribeQuorumResponse.PartitionData;
import dev.odradek.wire.message.DescribeQuorumResponse.ReplicaState;

/// Finds the voters that are down, which no broker's report shows unless they are brokers too.
final class QuorumSurvey {
    /// Several times the longest interval between the fetches of a running voter.
    private static final long SILENCE_MS_MAX = 10_000;

    private QuorumSurvey() {}

    /// @param broker the broker that has forwarded the request
    static void add(
            HealthReport health, int broker, BrokerCalls.Result<DescribeQuorumResponse> result) {
        if (!(result.response() instanceof DescribeQuorumResponse response)) {
            health.unchecked(broker, "did not describe the quorum: " + result.failure());
            return;
        }
        PartitionData quorum =
                response.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .findFirst()
                        .orElseGet(() -> new PartitionData().errorCode(response.errorCode()));
        if (quorum.currentVoters().isEmpty()) {
            health.unchecked(
                    broker, "did not describe the quorum: " + ErrorCode.of(quorum.errorCode()));
        }
        // The leader reports its current time for itself.
        long nowMs =
                quorum.currentVoters().stream()
                        .mapToLong(ReplicaState::lastFetchTimestamp)
                        .max()
                        .orElse(0);
        for (ReplicaState voter : quorum.currentVoters()) {
            if (nowMs - voter.lastFetchTimestamp() > SILENCE_MS_MAX) {
                String detail =
                        "controller "
                                + voter.replicaId()
                                + " does not fetch from the active controller";
                health.add(broker, NodeProblem.of(NodeProblem.Kind.NODE_DOWN, detail));
            }
        }
    }
}
