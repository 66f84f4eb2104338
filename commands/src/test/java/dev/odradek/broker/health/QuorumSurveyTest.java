package dev.odradek.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeQuorumResponse;
import dev.odradek.wire.message.DescribeQuorumResponse.PartitionData;
import dev.odradek.wire.message.DescribeQuorumResponse.ReplicaState;
import dev.odradek.wire.message.DescribeQuorumResponse.TopicData;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumSurveyTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    private static HealthReport survey(DescribeQuorumResponse response) {
        var health = new HealthReport("cluster");
        QuorumSurvey.add(health, 7, new BrokerCalls.Result<>(response, ""));
        return health;
    }

    private static ReplicaState voter(int id, long lastFetchMs) {
        return new ReplicaState().replicaId(id).lastFetchTimestamp(lastFetchMs);
    }

    @Test
    void reportsVotersThatStoppedOrNeverBeganToFetch() {
        var voters =
                List.of(
                        voter(1, NOW_MS),
                        voter(2, NOW_MS - 500),
                        voter(3, NOW_MS - 60_000),
                        voter(4, -1));
        var topic = new TopicData().partitions(List.of(new PartitionData().currentVoters(voters)));

        HealthReport health = survey(new DescribeQuorumResponse().topics(List.of(topic)));

        assertThat(health.status()).isEqualTo(HealthReport.Status.CRITICAL);
        assertThat(health.text())
                .contains("controller 3", "controller 4")
                .doesNotContain("controller 1", "controller 2");
    }

    @Test
    void failedRequestIsNotTakenForHealth() {
        HealthReport health =
                survey(new DescribeQuorumResponse().errorCode(ErrorCode.REQUEST_TIMED_OUT.code()));

        assertThat(health.status()).isEqualTo(HealthReport.Status.UNKNOWN);
        assertThat(health.text()).contains("REQUEST_TIMED_OUT");
    }
}
