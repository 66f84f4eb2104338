package dev.odradek.controller.balance;

import static dev.odradek.controller.balance.ReportingCluster.TOPIC;
import static dev.odradek.controller.balance.slow.BrokerHealth.GOOD_AFTER_SLOWNESS_MS;
import static dev.odradek.controller.balance.slow.BrokerHealth.GOOD_AFTER_STALL_MS;
import static dev.odradek.controller.balance.slow.BrokerHealth.SLOW_AFTER_MS;
import static dev.odradek.controller.balance.slow.LeaderHandover.RETURN_STEPS;
import static dev.odradek.controller.balance.slow.LeaderHandover.RETURN_STEP_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.balance.slow.BrokerHealth;
import dev.odradek.controller.balance.slow.LeaderHandover;
import dev.odradek.controller.balance.slow.SlicedScan;
import dev.odradek.controller.balance.slow.SlowBrokers;
import dev.odradek.controller.balance.slow.SlownessStatus;
import dev.odradek.controller.balance.slow.SlownessStatus.State;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlowBrokersTest {
    private static final int PARTITIONS = 20;
    private static final long DEMOTED_MS = SLOW_AFTER_MS + 2_000;
    private static final long RETURNED_MS = RETURN_STEPS * RETURN_STEP_MS;
    private static final long SESSION_EXPIRED_MS = 11_000;
    private static final int PREFERRED = 0;

    private static ReportingCluster start(int brokers, String mode) {
        return start(TestBalancer.fresh(), brokers, mode);
    }

    private static ReportingCluster start(TestBalancer controller, int brokers, String mode) {
        var test = new ReportingCluster(controller, brokers, mode);
        test.create(TOPIC, PARTITIONS, 1, 2, 3);
        test.runFor(SlowBrokers.FIRST_REPORTS_MS + 1_000);
        return test;
    }

    private static ReportingCluster withFirstBrokerDemoted(int brokers) {
        var test = start(brokers, "heal");
        test.slowDown(1);
        test.runFor(DEMOTED_MS);
        assertThat(test.led(1)).isZero();
        return test;
    }

    @Test
    void demotesAfterThirtySecondsAndChangesOnlyLeaders() {
        var test = start(3, "heal");
        long sinceMs = test.cluster.clock.monotonicMs();
        test.slowDown(1);
        test.runFor(SLOW_AFTER_MS - 1_000);
        assertThat(test.led(1)).isEqualTo(PARTITIONS);
        assertThat(test.states()).isEmpty();

        test.runFor(3_000);

        assertThat(test.led(2)).isEqualTo(PARTITIONS);
        assertThat(test.cluster.partition(TOPIC, 0).replicas()).containsExactly(1, 2, 3);
        assertThat(test.cluster.partition(TOPIC, 0).isr()).containsExactly(1, 2, 3);
        assertThat(test.status().demotions()).isOne();
        assertThat(test.status().leadersMoved()).isEqualTo(PARTITIONS);
        SlownessStatus.Broker broker = test.status().brokers().getFirst();
        assertThat(broker.state()).isEqualTo(State.DEMOTED);
        assertThat(broker.sinceMs()).isBetween(sinceMs, sinceMs + SlowBrokerLoop.CHECK_MS);
        assertThat(broker.reason()).startsWith("Flushes in /data take 500 ms");
    }

    @Test
    void ignoresSlownessThatIsInterrupted() {
        var test = start(3, "heal");
        for (int i = 0; i < 3; i++) {
            test.slowDown(1);
            test.runFor(SLOW_AFTER_MS - 2_000);
            test.recover(1);
            test.runFor(1_000);
        }

        assertThat(test.led(1)).isEqualTo(PARTITIONS);
    }

    @Test
    void neverElectsUncleanlyButDemotesOnceAnotherReplicaIsInSync() {
        var test = start(4, "heal");
        test.create("alone", 1, 1, 4);
        test.cluster.alterConfig(
                ConfigResource.Type.TOPIC, "alone", "unclean.leader.election.enable", 0, "true");
        test.cluster.restart(4, -1);
        test.slowDown(1);
        test.runFor(DEMOTED_MS);
        assertThat(test.leader("alone")).isOne();

        test.cluster.expandIsr(test.topic("alone").id(), 0, test.cluster.partition("alone", 0));
        test.runFor(LeaderHandover.RESCAN_MS + 1_000);

        assertThat(test.leader("alone")).isEqualTo(4);
    }

    @Test
    void preferredLeaderRebalanceDoesNotUndoDemotion() {
        var test = withFirstBrokerDemoted(3);

        test.runFor(TestCluster.LEADER_IMBALANCE_CHECK_MS);

        assertThat(test.cluster.partition(TOPIC, 0).leaderEpoch()).isOne();
    }

    @Test
    void unreachableBrokerLosesItsLeadershipsUntilItHasRecovered() {
        var test = start(3, "heal");
        test.cutOff(1);
        test.runFor(5_000);
        assertThat(test.led(1)).isZero();
        assertThat(test.states()).containsExactly(State.UNREACHABLE);

        test.alive.forEach(test::recover);
        test.runFor(BrokerHealth.GOOD_AFTER_STALL_MS + RETURNED_MS);
        assertThat(test.led(1)).isEqualTo(PARTITIONS);
    }

    @Test
    void deadBrokerIsNotUnreachable() {
        var test = start(3, "heal");
        test.cutOff(1);
        test.alive.remove(1);

        test.runFor(SESSION_EXPIRED_MS);

        assertThat(test.states()).isEmpty();
    }

    @Test
    void operatorsElectionWins() {
        var test = withFirstBrokerDemoted(3);

        assertThat(test.cluster.elect(PREFERRED, TOPIC, 0)).isEqualTo(ErrorCode.NONE.code());
        test.runFor(3 * LeaderHandover.RESCAN_MS);

        assertThat(test.leader(TOPIC)).isOne();
        assertThat(test.led(1)).isOne();
    }

    @Test
    void newStallOverridesOperatorsEarlierElection() {
        var test = withFirstBrokerDemoted(3);
        test.cluster.elect(PREFERRED, TOPIC, 0);

        test.stall(1);
        test.runFor(1_000);

        assertThat(test.led(1)).isZero();
    }

    @Test
    void finishedReassignmentDoesNotElectBrokerWithStalledMetadata() {
        var test = start(4, "heal");
        test.cluster.reassign(TOPIC, List.of(2, 1, 4));
        test.stallMetadata(2);
        test.runFor(1_000);

        test.cluster.expandIsr(test.topic(TOPIC).id(), 0, test.cluster.partition(TOPIC, 0));
        test.runFor(1_000);

        assertThat(test.cluster.partition(TOPIC, 0).replicas()).containsExactly(2, 1, 4);
        assertThat(test.leader(TOPIC)).isOne();
    }

    @Test
    void failoverElectsSlowBrokerOnlyAsLastResort() {
        var test = withFirstBrokerDemoted(3);

        test.cluster.restartFenced(2, -1);
        assertThat(test.led(3)).isEqualTo(PARTITIONS);
        test.cluster.restartFenced(3, -1);
        assertThat(test.led(1)).isEqualTo(PARTITIONS);
    }

    @Test
    void returnsLeadersInEqualStepsAfterFiveGoodMinutes() {
        var test = start(TestBalancer.withoutLeaderRebalance(), 3, "heal");
        test.slowDown(1);
        test.runFor(DEMOTED_MS);
        test.recover(1);
        test.runFor(GOOD_AFTER_SLOWNESS_MS - 1_000);
        assertThat(test.led(1)).isZero();
        assertThat(test.states()).containsExactly(State.RECOVERING);

        test.runFor(2_000);
        assertThat(test.states()).containsExactly(State.RETURNING);
        var steps = new ArrayList<Long>();
        for (int step = 0; step < RETURN_STEPS; step++) {
            steps.add(test.led(1));
            test.runFor(RETURN_STEP_MS);
        }

        assertThat(steps).containsExactly(2L, 4L, 6L, 8L, 10L, 12L, 14L, 16L, 18L, 20L);
        assertThat(test.states()).isEmpty();
        assertThat(test.status().leadersReturned()).isEqualTo(PARTITIONS);
    }

    @Test
    void relapseStopsTheReturnAndDoublesTheWait() {
        var test = withFirstBrokerDemoted(3);
        test.recover(1);
        test.runFor(GOOD_AFTER_SLOWNESS_MS + 2_000);
        test.slowDown(1);
        test.runFor(SLOW_AFTER_MS - 2_000);
        assertThat(test.led(1)).isEqualTo(PARTITIONS / RETURN_STEPS);
        test.runFor(4_000);
        assertThat(test.led(1)).isZero();

        test.recover(1);
        test.runFor(2 * GOOD_AFTER_SLOWNESS_MS - 1_000);
        assertThat(test.led(1)).isZero();
        test.runFor(RETURNED_MS);
        assertThat(test.led(1)).isEqualTo(PARTITIONS);
    }

    @Test
    void demotesOneBrokerAtATimeAndNotToAnotherSlowOne() {
        var test = start(5, "heal");
        test.create("second", 1, 2, 3);
        test.slowDown(1);
        test.slowDown(2);
        test.runFor(2 * DEMOTED_MS);
        assertThat(test.states()).containsExactly(State.DEMOTED, State.SLOW);
        assertThat(test.led(3)).isEqualTo(PARTITIONS);
        assertThat(test.leader("second")).isEqualTo(2);

        test.alive.remove(1);
        test.runFor(SESSION_EXPIRED_MS);

        assertThat(test.leader("second")).isEqualTo(3);
    }

    @Test
    void newControllerKeepsLeadersAwayFromSlowBroker() {
        var test = withFirstBrokerDemoted(3);

        test.cluster.loseLeadership(2);
        assertThat(test.states()).isEmpty();
        test.cluster.lead(3);
        test.runFor(TestCluster.LEADER_IMBALANCE_CHECK_MS + 1_000);

        assertThat(test.states()).containsExactly(State.DEMOTED);
        assertThat(test.cluster.partition(TOPIC, 0).leaderEpoch()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "advise"})
    void changesNothingUnlessBalancerActs(String mode) {
        var test = start(4, mode);
        test.create("stalled", 1, 4, 2, 3);
        test.slowDown(2);
        test.stall(4);
        test.runFor(DEMOTED_MS);

        assertThat(test.cluster.log.records)
                .noneMatch(record -> record.message() instanceof PartitionChangeRecord);
        assertThat(test.states())
                .isEqualTo(mode.equals("off") ? List.of() : List.of(State.SLOW, State.STALLED));
        test.cluster.restartFenced(1, -1);
        assertThat(test.leader(TOPIC)).as("elected as Kafka would").isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "advise"})
    void requestsReportsUnlessOff(String mode) {
        var response = start(3, mode).cluster.heartbeat(1, _ -> {});

        assertThat(PrivateTag.SLOWNESS.find(response.unknownTaggedFields()))
                .isEqualTo(mode.equals("off") ? null : new byte[0]);
    }

    @Test
    void turningOffEndsDemotion() {
        var test = withFirstBrokerDemoted(3);

        test.cluster.balancer("mode", "off");
        test.runFor(TestCluster.LEADER_IMBALANCE_CHECK_MS);

        assertThat(test.led(1)).isEqualTo(PARTITIONS);
        assertThat(test.states()).isEmpty();
    }

    @Test
    void movesLeadersOutOfStalledDirectoryAtOnceAndReturnsThem() {
        var test = start(3, "heal");
        test.stall(1);
        test.runFor(1_000);
        assertThat(test.led(2)).isEqualTo(PARTITIONS);
        assertThat(test.status().stalls()).isOne();
        assertThat(test.status().brokers().getFirst().stalledDirectories())
                .containsExactly("/data");

        test.recover(1);
        test.runFor(GOOD_AFTER_STALL_MS + 1_000);
        assertThat(test.led(1)).isEqualTo(PARTITIONS / RETURN_STEPS);
        test.runFor(RETURNED_MS);
        assertThat(test.led(1)).isEqualTo(PARTITIONS);
    }

    @Test
    void movesOnlyNamedPartitionsWithoutDirectoryIds() {
        var test = start(TestBalancer.at(MetadataVersion.MINIMUM), 3, "heal");
        var topicId = test.topic(TOPIC).id();

        test.stall(1, new PartitionId(topicId, 0), new PartitionId(topicId, PARTITIONS));
        test.runFor(1_000);
        assertThat(test.leader(TOPIC)).isEqualTo(2);
        test.stall(1, new PartitionId(topicId, 7));
        test.runFor(1_000);

        assertThat(test.led(2)).isEqualTo(2);
    }

    @Test
    void keepsLeadersIfEveryReplicaIsStalled() {
        var test = start(3, "heal");
        test.stall(1);
        test.stall(2);
        test.stallMetadata(3);

        test.runFor(DEMOTED_MS);

        assertThat(test.cluster.partition(TOPIC, 0).leaderEpoch()).isZero();
    }

    @Test
    void prefersSlowBrokerToStalledDirectory() {
        var test = withFirstBrokerDemoted(3);
        test.stall(2);
        test.stall(3);

        test.runFor(2 * LeaderHandover.RESCAN_MS);

        assertThat(test.led(1)).isEqualTo(PARTITIONS);
        assertThat(test.cluster.partition(TOPIC, 0).leaderEpoch()).isEqualTo(2);
    }

    @Test
    void writesDemotionsInBoundedBatches() {
        var test = start(3, "heal");
        test.create("large", 2 * SlicedScan.RECORDS_MAX + 1, 1, 2);
        int before = test.cluster.log.appends;
        test.stall(1);
        test.runFor(1_000);

        assertThat(test.topic("large").partitions().values())
                .allMatch(partition -> partition.leader() == 2);
        assertThat(test.cluster.log.appends - before).isGreaterThanOrEqualTo(3);
    }

    @Test
    void acceptsHeartbeatWithMalformedReport() {
        var test = start(3, "heal");

        assertThat(test.heartbeat(1, new byte[] {-1, -1})).isEqualTo(ErrorCode.NONE.code());
        test.runFor(1_000);

        assertThat(test.led(1)).isEqualTo(PARTITIONS);
    }
}
