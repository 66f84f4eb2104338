package dev.odradek.controller.balance;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.partition.HandoverTag;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.RawTaggedField;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the drain of a leader that takes part in handovers. Broker 3 behaves like Kafka.
class DrainHandoverTest {
    private static final RawTaggedField TAG = PrivateTag.HANDOVER.field(new byte[0]);

    private final TestCluster cluster = TestBalancer.fresh().cluster.brokers(1, 2, 3);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainElectsAfterHandoverUnlessBalancerIsOff(boolean isSwitchedOff) {
        var topicId = cluster.create(assigned("t", assignment(0, 1, 2))).topicId();
        advance(1_000);
        cluster.balancer("mode", "heal").balancer("drain", 1);
        advance(40_000);
        assertThat(HandoverTag.read(heartbeat(1))).hasSize(1);
        if (isSwitchedOff) {
            cluster.balancer("mode", "off");
        }

        cluster.expandIsr(topicId, 0, cluster.partition("t", 0), List.of(1, 2), TAG);
        assertThat(cluster.partition("t", 0).leader()).isEqualTo(isSwitchedOff ? 1 : 2);
    }

    private byte @Nullable [] heartbeat(int broker) {
        var response = cluster.heartbeat(broker, q -> q.unknownTaggedFields(List.of(TAG)));
        return PrivateTag.HANDOVER.find(response.unknownTaggedFields());
    }

    private void advance(long ms) {
        for (long left = ms; left > 0; left -= 1_000) {
            cluster.advanceWith(1_000, 3);
            heartbeat(1);
            heartbeat(2);
        }
    }
}
