package dev.odradek.balance.planner;

import static dev.odradek.balance.InventedCluster.GIB;
import static dev.odradek.balance.planner.Plans.all;
import static dev.odradek.balance.planner.Plans.obstacle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.Plan;
import dev.odradek.metadata.BalancerMode;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedirectionTest {
    private final InventedCluster cluster = new InventedCluster();

    RedirectionTest() {
        cluster.mode = BalancerMode.HEAL;
    }

    private InventedCluster.Partition moving(int brokers, String... racks) {
        var partition =
                cluster.addBrokers(brokers, racks).addPartition("t", 1, 2, 3).size(100 * GIB);
        cluster.reassign(partition, List.of(1, 2, 6));
        return partition;
    }

    @Test
    void leavesARunningReassignmentAloneWhileItsTargetIsFit() {
        moving(6);
        cluster.drain.add(2);
        cluster.fence(6);
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.DRAIN).explanation()).contains("already being moved");
    }

    @Test
    void replacesADeadTargetWithinTheRackOfTheSource() {
        moving(9, "a", "b", "c");
        cluster.addPartition("other", 9).size(100 * GIB);
        cluster.fence(6);
        cluster.nowMs += cluster.deadMs;
        assertThat(cluster.plan().ready())
                .extracting(Move::change)
                .containsExactly(new Move.Replicas(List.of(1, 2, 6), List.of(1, 2, 9)));
    }

    @Test
    void keepsTheSourceIfNoBrokerCanReplaceADeadTarget() {
        moving(6, "a", "b", "c");
        cluster.fence(6);
        cluster.nowMs += cluster.deadMs;
        assertThat(cluster.settle()).extracting(Plans::target).containsExactly(List.of(1, 2, 3));
    }

    @Test
    void replacesADrainedTargetUnlessItIsInSync() {
        var partition = moving(6);
        cluster.drain.add(6);
        assertThat(cluster.plan().ready())
                .extracting(Plans::target)
                .containsExactly(List.of(1, 2, 4));
        partition.isr = List.of(1, 2, 3, 6);
        assertThat(all(cluster.plan())).isEmpty();
    }

    @Test
    void replacesATargetOnlyIfItIsWellAboveTheBound() {
        moving(6);
        var directory = cluster.broker(6).directories.getFirst();
        directory.foreignBytes = 750 * GIB;
        assertThat(all(cluster.plan())).isEmpty();
        directory.foreignBytes = 810 * GIB;
        assertThat(cluster.plan().ready())
                .extracting(Move::goal, Plans::target)
                .containsExactly(tuple(Goal.DISKS, List.of(1, 2, 4)));
    }

    @Test
    void countsARunningMoveAgainstTheRoomOfItsTarget() {
        moving(6);
        cluster.broker(6).directories.getFirst().foreignBytes = 650 * GIB;
        cluster.addPartition("wide", 1, 2, 3, 4, 5).size(100 * GIB);
        cluster.drain.add(5);
        assertThat(obstacle(cluster.plan(), Goal.DRAIN).explanation()).contains("has room");
    }

    @Test
    void replacesADeadTargetOfAHigherReplicationFactorOrExplainsWhyNot() {
        var partition = cluster.addBrokers(3).addPartition("t", 1, 2);
        cluster.reassign(partition, List.of(1, 2, 3));
        cluster.fence(3);
        cluster.nowMs += cluster.deadMs;
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(plan.obstacles())
                .filteredOn(Obstacle::needsOperator)
                .extracting(Obstacle::explanation)
                .singleElement()
                .asString()
                .contains("broker 3", "Add a broker");

        cluster.addBrokers(1);
        assertThat(cluster.settle()).extracting(Plans::target).containsExactly(List.of(1, 2, 4));
    }

    @Test
    void keepsALowerReplicationFactorWhenItAbandonsADeadTarget() {
        var partition = cluster.addBrokers(4).addPartition("t", 1, 2, 3);
        cluster.reassign(partition, List.of(1, 4));
        cluster.fence(4);
        cluster.nowMs += cluster.deadMs;
        assertThat(cluster.plan().ready()).extracting(Plans::target).containsExactly(List.of(1, 2));
    }
}
