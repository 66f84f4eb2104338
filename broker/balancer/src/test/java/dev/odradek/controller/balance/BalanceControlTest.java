package dev.odradek.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.planner.MoveSlots;
import dev.odradek.controller.TestCluster;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the active controller carries out plans.
class BalanceControlTest {
    private final BalancedCluster cluster = new BalancedCluster(4);

    @Test
    void drainsABrokerAndElectsPreferredLeadersWithoutAutomaticRebalancing() {
        cluster.create("t", 10, 3, 1, 2);
        cluster.start("heal").set("drain", 3).finishAll();

        assertThat(cluster.replicasOn(3)).isZero();
        for (int index = 0; index < 10; index++) {
            var partition = cluster.partition(index);
            assertThat(partition.isr()).containsExactlyInAnyOrder(1, 2, 4);
            assertThat(partition.leader()).isEqualTo(partition.preferredLeader());
        }
        var counters = cluster.status().counters();
        assertThat(counters.finished()).isEqualTo(counters.started());
        assertThat(counters.movedBytes()).isEqualTo(10 * cluster.replicaBytes);
    }

    @Test
    void electsTheAddedReplicaIfItIsPreferred() {
        cluster.create("t", 1, 1, 2, 3);
        cluster.start("heal").base.reassign("t", List.of(4, 1, 2));

        cluster.catchUp(0);

        assertThat(cluster.partition(0).leader()).isEqualTo(4);
        assertThat(cluster.status().counters().elections()).isOne();
    }

    @Test
    void doesNotElectAPreferredReplicaThatIsOutOfSync() {
        cluster.create("t", 1, 1, 2, 3);
        cluster.start("heal").kill(1);
        cluster.base.reassign("t", List.of(1, 2, 4));
        cluster.catchUp(0);
        cluster.revive(1);
        cluster.run(10_000);

        assertThat(cluster.partition(0).leader()).isEqualTo(2);
    }

    /// Cruise Control issue 943: moves were taken for finished too early.
    @Test
    void moveIsRunningUntilItsReplicaIsInSync() {
        cluster.create("t", 10, 1, 2, 3);
        cluster.start("heal").set("drain", 3).run(1_000);
        List<Integer> first = cluster.reassigning();
        assertThat(first).hasSize(MoveSlots.PER_BROKER);

        // The replica list already contains the target, and an ISR change bumps the epoch.
        cluster.kill(2);
        cluster.revive(2);
        cluster.run(60_000);

        assertThat(cluster.reassigning()).isEqualTo(first);
        assertThat(cluster.status().counters().finished()).isZero();
        assertThat(cluster.status().running())
                .hasSize(first.size())
                .allSatisfy(move -> {
                    assertThat(move.goal()).isEqualTo(Goal.DRAIN);
                    assertThat(move.totalBytes()).isEqualTo(cluster.replicaBytes);
                    assertThat(move.copiedBytes()).isZero();
                });
        cluster.catchUp(first.getFirst());
        assertThat(cluster.status().counters().finished()).isOne();
    }

    @Test
    void startsTheNextMoveAsSoonAsOneEndsHoweverLongPlanningTakes() {
        cluster.create("t", 50, 1, 2, 3);
        cluster.start("heal").set("drain", 3).run(1_000);
        cluster.holdPlans();

        while (!cluster.reassigning().isEmpty()) {
            assertThat(cluster.reassigning()).hasSizeLessThanOrEqualTo(MoveSlots.PER_BROKER);
            cluster.catchUp(cluster.reassigning().getFirst());
        }

        assertThat(cluster.replicasOn(3)).isZero();
    }

    @Test
    void givesSlotsToTheRebuildsWithTheFewestCopiesHoweverBusyTheirLeaderIs() {
        cluster.create("t", 2 * MoveSlots.PER_BROKER, 1, 3);
        // Only broker 1 can receive these replicas, and it receives no others.
        cluster.create("safer", MoveSlots.PER_BROKER, 2, 4, 3);
        cluster.start("heal").kill(3);

        cluster.set("drain", 3).run(1_000);

        assertThat(cluster.reassigning()).hasSize(MoveSlots.PER_BROKER);
    }

    @Test
    void movesManyLeadersInSmallBatchesFromOnePlan() {
        cluster.create("t", 1_000, 3, 1, 2);
        cluster.start("heal").holdPlans();
        cluster.set("drain", 3).runUntilPlanning();

        cluster.releasePlan();
        assertThat(cluster.partitionChanges()).isBetween(1L, 2L * MoveStarter.BATCH_MAX);
        cluster.run(1_000);

        assertThat(IntStream.range(0, 1_000).mapToObj(cluster::partition))
                .noneMatch(partition -> partition.leader() == 3);
    }

    @Test
    void planCountsTheSlotsOfMovesThatStartedWhileItWasComputed() {
        cluster.create("t", 50, 1, 2, 3);
        cluster.start("heal").set("drain", 3).run(1_000);
        cluster.holdPlans();

        for (int round = 0; round < 5; round++) {
            cluster.catchUp(cluster.reassigning().getFirst());
            cluster.runUntilPlanning();
            cluster.catchUp(cluster.reassigning().getFirst());
            cluster.releasePlan();
            assertThat(cluster.reassigning()).hasSize(MoveSlots.PER_BROKER);
        }
    }

    @Test
    void leavesMovesToANearlyFullBrokerToTheNextPlan() {
        cluster.replicaBytes = BalancedCluster.CAPACITY_BYTES / 16;
        cluster.create("t", 10, 1, 2, 3);
        cluster.foreignBytes.put(4, cluster.replicaBytes * 2);
        cluster.start("heal").set("drain", 3).run(1_000);
        cluster.holdPlans();

        while (!cluster.reassigning().isEmpty()) {
            cluster.catchUp(cluster.reassigning().getFirst());
        }

        assertThat(cluster.replicasOn(4)).isBetween(4L, 5L);
    }

    @Test
    void adviseShowsThePlanAndWritesNothing() {
        cluster.create("t", 10, 1, 2, 3);
        cluster.set("drain", 3).start("advise").run(60_000);

        assertThat(cluster.partitionChanges()).isZero();
        assertThat(cluster.status().planned()).extracting(Move::goal).contains(Goal.DRAIN);
        assertThat(cluster.status().brokers())
                .filteredOn(BalancerStatus.Broker::isDraining)
                .singleElement()
                .satisfies(broker -> assertThat(broker.replicas()).isEqualTo(10));
    }

    @Test
    void offDoesNotPlan() {
        cluster.holdPlans();
        cluster.create("t", 10, 1, 2, 3);
        cluster.set("drain", 3).run(60_000);

        assertThat(cluster.balancer.heldPlans).isEmpty();
        assertThat(cluster.partitionChanges()).isZero();
    }

    /// Redpanda issue 26282: `off` did not stop everything. The rejection of a rate of 0 is in
    /// `BalancerConfigTest`.
    @ParameterizedTest
    @ValueSource(strings = {"off", "advise"})
    void switchingOffStopsWaitingMovesElectionsAndThePlanInFlight(String mode) {
        cluster.create("t", 10, 1, 2, 3);
        cluster.start("heal").base.reassign("t", List.of(4, 1, 2));
        cluster.set("drain", 3).run(1_000);
        cluster.holdPlans();
        cluster.runUntilPlanning();

        cluster.set("mode", mode);
        long before = cluster.partitionChanges();
        List<Integer> running = cluster.reassigning();
        running.forEach(cluster::catchUp);
        cluster.releasePlan();
        cluster.balancer.heldPlans = null;
        cluster.run(60_000);

        assertThat(cluster.partitionChanges()).isEqualTo(before + running.size());
        assertThat(cluster.partition(0).leader()).isEqualTo(1);
    }

    @Test
    void dropsAPlanWhoseDrainListHasChanged() {
        planADrainSlowly();

        cluster.set("drain", "").releasePlan();

        assertThat(cluster.partitionChanges()).isZero();
    }

    @Test
    void dropsAPlanWhoseTargetHasBeenFenced() {
        planADrainSlowly();

        cluster.kill(4);
        cluster.releasePlan();

        assertThat(cluster.partitionChanges()).isZero();
    }

    @Test
    void dropsAPlanWhoseTargetHasBeenFencedInBetween() {
        planADrainSlowly();

        cluster.kill(4);
        cluster.revive(4);
        cluster.releasePlan();

        assertThat(cluster.partitionChanges()).isZero();
    }

    @Test
    void flappingBrokerOnlySuspendsThePlanForOtherBrokers() {
        var five = new BalancedCluster(5);
        five.create("t", 2, 1, 2, 3);
        five.foreignBytes.put(5, BalancedCluster.CAPACITY_BYTES);
        five.start("heal").holdPlans();
        five.set("drain", 3).runUntilPlanning();

        five.kill(5);
        five.revive(5);
        five.kill(5);
        five.releasePlan();
        assertThat(five.reassigning()).isEmpty();
        five.revive(5);

        assertThat(five.reassigning()).containsExactly(0, 1);
    }

    @Test
    void flappingBrokerCanBeDrained() {
        cluster.create("t", 2, 1, 2, 3);
        cluster.start("heal").kill(3);
        cluster.holdPlans();
        cluster.set("drain", 3).runUntilPlanning();

        cluster.revive(3);
        cluster.kill(3);
        cluster.releasePlan();

        assertThat(cluster.reassigning()).containsExactly(0, 1);
    }

    @Test
    void doesNotRebuildABrokerThatWasUnfencedDuringPlanning() {
        cluster.create("t", 2, 1, 2, 3);
        cluster.start("heal").kill(3);
        cluster.run(10_000);
        cluster.holdPlans();
        cluster.set("dead.ms", 5_000).runUntilPlanning();

        cluster.revive(3);
        cluster.kill(3);
        cluster.releasePlan();

        assertThat(cluster.status().planned()).isNotEmpty();
        assertThat(cluster.reassigning()).isEmpty();
    }

    @Test
    void givesTheSlotsOfDroppedMovesToWaitingOnes() {
        cluster.create("t", 2 * MoveSlots.PER_BROKER, 1, 2, 3);
        cluster.start("heal").holdPlans();
        cluster.set("drain", 3).runUntilPlanning();
        var id = cluster.base.image().topics().byName().firstEntry().getValue().id();
        for (int index = 0; index < MoveSlots.PER_BROKER; index++) {
            cluster.base.expandIsr(id, index, cluster.partition(index), List.of(1, 3));
        }

        cluster.releasePlan();
        cluster.run(1_000);

        assertThat(cluster.reassigning()).hasSize(MoveSlots.PER_BROKER);
    }

    @Test
    void dropsAMoveWhosePartitionEpochHasChanged() {
        planADrainSlowly();
        var id = cluster.base.image().topics().byName().firstEntry().getValue().id();

        cluster.base.expandIsr(id, 0, cluster.partition(0), List.of(1, 3));
        cluster.releasePlan();

        assertThat(cluster.reassigning()).containsExactly(1);
        assertThat(cluster.status().counters().dropped()).isOne();
    }

    @Test
    void dropsAPlanWhenLeadershipIsLostAndRegained() {
        planADrainSlowly();

        cluster.base.loseLeadership(2);
        assertThat(cluster.status().isActive()).isFalse();
        cluster.base.lead(3);
        cluster.releasePlan();

        assertThat(cluster.partitionChanges()).isZero();
    }

    private void planADrainSlowly() {
        cluster.create("t", 2, 1, 2, 3);
        cluster.start("heal").holdPlans();
        cluster.set("drain", 3).runUntilPlanning();
    }

    @Test
    void operatorsReassignmentReplacesTheBalancers() {
        var five = new BalancedCluster(5);
        five.create("t", 1, 1, 2, 3);
        five.start("heal").set("drain", 3).run(1_000);
        List<Integer> chosen = List.of(five.partition(0).replicas().contains(4) ? 5 : 4, 2, 1);

        five.base.reassign("t", chosen);
        five.run(60_000);
        five.finishAll();

        assertThat(five.partition(0).replicas()).isEqualTo(chosen);
        assertThat(five.status().counters().abandoned()).isOne();
    }

    @Test
    void canceledMoveRestsWhileTheOthersContinue() {
        cluster.create("t", 3, 1, 2, 3);
        cluster.start("heal").set("drain", 3).run(1_000);

        assertThat(cluster.base.reassign("t", null)).isEqualTo(ErrorCode.NONE.code());
        cluster.finishAll();
        cluster.run(BalancerLoop.HOLD_AFTER_CANCEL_MS - 10_000);

        assertThat(cluster.replicasOn(3)).isOne();
        assertThat(cluster.reassigning()).isEmpty();
        assertThat(cluster.status().obstacles()).extracting(Obstacle::goal).contains(Goal.DRAIN);
        cluster.run(20_000);
        assertThat(cluster.reassigning()).containsExactly(0);
    }

    /// Kafka's controller cannot complete a reassignment that both adds and removes a broker.
    @Test
    void redirectedMoveDropsItsDeadTargetAtOnce() {
        var five = new BalancedCluster(5);
        five.create("t", 1, 1, 2, 3);
        five.set("dead.ms", 5_000).start("heal").base.reassign("t", List.of(1, 2, 4));
        five.set("drain", 3).kill(4);

        five.run(15_000);

        assertThat(five.partition(0).replicas()).containsExactlyInAnyOrder(1, 2, 5, 3);
        assertThat(five.partition(0).addingReplicas()).containsExactly(5);
        assertThat(five.partition(0).removingReplicas()).containsExactly(3);
    }

    @Test
    void automaticRebalancingDoesNotReturnLeadersToADrainedBroker() {
        var three = new BalancedCluster(TestBalancer.fresh(), 3);
        three.create("t", 1, 3, 1, 2);
        three.kill(3);
        three.revive(3);
        three.catchUp(0);
        three.holdPlans();

        three.set("drain", 3).start("heal").run(TestCluster.LEADER_IMBALANCE_CHECK_MS);
        assertThat(three.partition(0).leader()).isEqualTo(1);

        three.set("mode", "advise").run(TestCluster.LEADER_IMBALANCE_CHECK_MS);
        assertThat(three.partition(0).leader()).isEqualTo(3);
    }

    @Test
    void failingPlannerIsReportedAndRetried() {
        cluster.create("t", 8, 1, 2, 3);
        // The test's settings are not validated, so this pattern throws when it is used.
        cluster.set("exclude", "(").start("balance").run(10_000);

        assertThat(cluster.status().problems()).singleElement().asString().contains("failed");
        assertThat(cluster.status().counters().failures()).isPositive();
        assertThat(cluster.base.create("other", 1, 1).errorCode()).isZero();

        cluster.set("exclude", "").finishAll();
        assertThat(cluster.status().problems()).isEmpty();
        assertThat(cluster.replicasOn(4)).isPositive();
    }

    @Test
    void waitsForFiguresOnlyForALimitedTime() {
        cluster.reportsFigures = false;
        cluster.create("t", 1, 1, 2, 3);
        cluster.set("drain", 3).set("mode", "heal").run(PlanSchedule.FIGURES_WAIT_MS - 1_000);
        assertThat(cluster.reassigning()).isEmpty();

        cluster.run(3_000);
        assertThat(cluster.reassigning()).containsExactly(0);
    }

    @Test
    void pausesLongerAfterASlowPlan() {
        cluster.start("heal").holdPlans();
        cluster.create("t", 1, 1, 2, 3);
        cluster.run(10_000);
        cluster.releasePlan();

        cluster.create("other", 1, 1, 2, 3);
        cluster.run(28_000);
        assertThat(cluster.balancer.heldPlans).isEmpty();
        cluster.run(3_000);
        assertThat(cluster.balancer.heldPlans).hasSize(1);
    }

    @Test
    void logsAnObstacleOnceWhileOnlyItsFiguresChange() {
        var log = new ObstacleLog();
        var first = new Obstacle(Goal.DRAIN, 3, 10, true, "No room for 10 replicas.");
        var same = new Obstacle(Goal.DRAIN, 3, 9, true, "No room for 9 replicas.");
        var other = new Obstacle(Goal.DRAIN, 4, 9, true, "No room for 9 replicas.");

        assertThat(log.remember(List.of(first), 0)).containsExactly(first);
        assertThat(log.remember(List.of(), 1_000)).isEmpty();
        assertThat(log.remember(List.of(same, other), 2_000)).containsExactly(other);
        assertThat(log.remember(List.of(same), 3_600_000)).containsExactly(same);
    }
}
