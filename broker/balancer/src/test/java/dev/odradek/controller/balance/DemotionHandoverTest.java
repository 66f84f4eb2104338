package dev.odradek.controller.balance;

import static dev.odradek.controller.balance.ReportingCluster.TOPIC;
import static dev.odradek.controller.balance.slow.BrokerHealth.SLOW_AFTER_MS;
import static dev.odradek.controller.decision.Handovers.URGENT_WAIT_MS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.balance.slow.SlowBrokers;
import dev.odradek.controller.partition.HandoverTag;
import dev.odradek.wire.PrivateTag;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the demotion of broker 1, which takes part in handovers.
class DemotionHandoverTest {
    private final ReportingCluster test = new ReportingCluster(TestBalancer.fresh(), 3, "heal");

    @BeforeEach
    void start() {
        test.cooperating.add(1);
        test.create(TOPIC, 1, 1, 2, 3);
        test.runFor(SlowBrokers.FIRST_REPORTS_MS + 1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"heal", "off"})
    void slowLeaderIsReplacedOnlyWhenReadyAndIfBalancerStillActs(String mode) {
        test.slowDown(1);
        test.runFor(4 * SLOW_AFTER_MS);
        assertAwaitsHandover(false);

        test.cluster.balancer("mode", mode);
        handOver();
        assertThat(test.leader(TOPIC)).isEqualTo(mode.equals("off") ? 1 : 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stalledLeaderIsReplacedWhenReadyOrAtDeadline(boolean isReady) {
        test.stall(1);
        test.runFor(URGENT_WAIT_MS_MAX - 1_000);
        assertAwaitsHandover(true);

        if (isReady) {
            handOver();
        } else {
            test.runFor(2_000);
        }
        assertThat(test.leader(TOPIC)).isEqualTo(2);
    }

    @Test
    void unreachableLeaderIsReplacedAtDeadline() {
        test.cutOff(1);
        test.runFor(6_000);
        assertAwaitsHandover(true);

        test.runFor(URGENT_WAIT_MS_MAX);
        assertThat(test.leader(TOPIC)).isEqualTo(2);
    }

    @Test
    void eachStallOfSlowLeaderHasItsOwnDeadline() {
        for (int stall = 0; stall < 2; stall++) {
            test.slowDown(1);
            test.runFor(2 * SLOW_AFTER_MS);
            assertAwaitsHandover(false);

            test.stall(1);
            test.runFor(3_000);
            assertAwaitsHandover(true);
        }
    }

    @Test
    void leaderStaysIfStallEndsBeforeHandover() {
        test.stall(1);
        test.runFor(2_000);
        test.recover(1);
        test.runFor(2 * URGENT_WAIT_MS_MAX);
        assertThat(test.handovers.get(1)).isEmpty();

        handOver();
        assertThat(test.leader(TOPIC)).isOne();
    }

    private void assertAwaitsHandover(boolean isUrgent) {
        assertThat(test.leader(TOPIC)).isOne();
        assertThat(test.handovers.get(1))
                .extracting(HandoverTag.Request::isUrgent)
                .containsExactly(isUrgent);
    }

    private void handOver() {
        test.cluster.expandIsr(
                test.topic(TOPIC).id(),
                0,
                test.cluster.partition(TOPIC, 0),
                List.of(1, 2, 3),
                PrivateTag.HANDOVER.field(new byte[0]));
    }
}
