package dev.odradek.balance.planner;

import static dev.odradek.balance.InventedCluster.GIB;
import static dev.odradek.balance.planner.Plans.added;
import static dev.odradek.balance.planner.Plans.all;
import static dev.odradek.balance.planner.Plans.obstacle;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Move;
import dev.odradek.balance.Plan;
import dev.odradek.metadata.BalancerMode;
import java.util.List;
import org.junit.jupiter.api.Test;

class RackGoalTest {
    private final InventedCluster cluster = new InventedCluster();

    RackGoalTest() {
        cluster.mode = BalancerMode.HEAL;
    }

    @Test
    void spreadsAPartitionOverAllRacksInOneMove() {
        cluster.addBrokers(9, "a", "b", "c").addPartition("t", 1, 4, 7);
        assertThat(cluster.settle()).extracting(Move::goal).containsExactly(Goal.RACKS);
        assertThat(cluster.partition("t", 0).replicas)
                .extracting(id -> cluster.broker(id).rack)
                .containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void acceptsFewerRacksThanReplicas() {
        cluster.addBrokers(4, "a", "b").addTopic("t", 8, 3, GIB);
        assertThat(cluster.plan()).extracting(Plan::ready, Plan::obstacles).containsOnly(List.of());
    }

    @Test
    void waitsUntilEveryBrokerHasARack() {
        cluster.addBrokers(3).addTopic("t", 6, 2, GIB);
        cluster.addBrokers(1, "a");
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.RACKS).explanation())
                .contains("broker.rack on brokers [1, 2, 3]");
    }

    @Test
    void waitsForARackThatIsBrieflyAway() {
        cluster.addBrokers(4, "a", "b", "c").addPartition("t", 1, 2, 4);
        cluster.fence(3);
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.RACKS).needsOperator()).isFalse();
    }

    @Test
    void leavesExcludedTopicsAlone() {
        cluster.addBrokers(4, "a", "b").addPartition("t", 1, 3);
        cluster.isExcluded = "t"::equals;
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.RACKS).explanation()).contains("odradek.balancer.exclude");
    }

    /// Redpanda issue 15270: disk and rack rules moved a replica back and forth.
    @Test
    void diskAndRackGoalsDoNotUndoEachOther() {
        cluster.mode = BalancerMode.BALANCE;
        cluster.addBrokers(4, "a", "b", "c").addPartition("spread", 1, 2, 3).size(100 * GIB);
        cluster.addPartition("narrow", 1, 2, 4).size(100 * GIB);
        cluster.broker(3).directories.getFirst().foreignBytes = 750 * GIB;
        assertThat(cluster.settle()).allMatch(move -> added(move).isEmpty());
        Plan plan = cluster.plan();
        assertThat(obstacle(plan, Goal.DISKS).explanation()).contains("racks");
        assertThat(obstacle(plan, Goal.RACKS).explanation()).contains("has room");
    }

    /// Places two replicas of each partition in rack a (brokers 1 and 3) and two in rack b.
    private void stretchOverTwoRacks() {
        cluster.addBrokers(4, "a", "b").addTopic("t", 24, 4, GIB);
    }

    private void assertTwoReplicasInEachRack() {
        assertThat(cluster.partitions())
                .allSatisfy(partition ->
                        assertThat(partition.replicas)
                                .extracting(id -> cluster.broker(id).rack)
                                .containsExactlyInAnyOrder("a", "a", "b", "b"));
    }

    @Test
    void balancingKeepsAnEvenSplitBetweenRacks() {
        cluster.mode = BalancerMode.BALANCE;
        stretchOverTwoRacks();
        cluster.addBrokers(2, "a").settle();
        assertThat(cluster.replicaCount(5)).isPositive();
        assertTwoReplicasInEachRack();
    }

    @Test
    void drainingKeepsAnEvenSplitBetweenRacks() {
        stretchOverTwoRacks();
        cluster.addBrokers(2, "a", "b").drain.add(4);
        cluster.settle();
        assertThat(cluster.replicaCount(4)).isZero();
        assertTwoReplicasInEachRack();
    }

    @Test
    void movesAnotherReplicaIfABrokersSlotsWaitForAFencedOne() {
        cluster.addBrokers(4, "a", "b");
        cluster.fence(2);
        for (int i = 0; i < MoveSlots.PER_BROKER; i++) {
            cluster.reassign(cluster.addPartition("stalled", 1), List.of(2));
            cluster.addPartition("load", 1);
        }
        cluster.addPartition("narrow", 1, 3);

        assertThat(cluster.plan().ready())
                .singleElement()
                .satisfies(move -> assertThat(Plans.target(move)).containsExactly(1, 4));
    }
}
