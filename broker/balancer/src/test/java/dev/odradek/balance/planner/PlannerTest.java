package dev.odradek.balance.planner;

import static dev.odradek.balance.InventedCluster.GIB;
import static dev.odradek.balance.planner.Plans.all;
import static dev.odradek.balance.planner.Plans.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Move;
import dev.odradek.balance.Plan;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private final InventedCluster cluster = new InventedCluster();

    /// Gives every goal something to do.
    private void disturb() {
        cluster.addBrokers(9, "a", "b", "c").addTopic("t", 90, 3, 10 * GIB);
        for (int i = 0; i < 60; i++) {
            cluster.addPartition("narrow", 1, 4, 2 + i % 2).size(GIB).traffic(1 << 20, 1 << 20);
        }
        cluster.addBrokers(3, "a", "b", "c").broker(5).directories.getFirst().foreignBytes =
                550 * GIB;
        cluster.fence(9);
        cluster.nowMs += cluster.deadMs;
        cluster.drain.add(7);
        cluster.mode = BalancerMode.ADVISE;
    }

    /// AutoMQ issue 867: one round could move a partition twice.
    @Test
    void movesAPartitionAtMostOncePerPlan() {
        disturb();
        var moves = all(cluster.plan());
        assertThat(moves)
                .extracting(Move::goal)
                .contains(Goal.REBUILD, Goal.DRAIN, Goal.DISKS, Goal.RACKS);
        assertThat(moves).extracting(Move::partition).doesNotHaveDuplicates();
    }

    @Test
    void givesEqualPlansForEqualInputs() {
        disturb();
        assertThat(Planner.plan(cluster.input())).isEqualTo(Planner.plan(cluster.input()));
    }

    @Test
    void healsEverythingAndComesToRest() {
        disturb();
        cluster.mode = BalancerMode.BALANCE;
        cluster.settle();
        assertThat(cluster.replicaCount(7) + cluster.replicaCount(9)).isZero();
        assertThat(cluster.plan().obstacles())
                .noneMatch(each -> each.goal().isPlannedIn(BalancerMode.HEAL));
    }

    @Test
    void plansNothingWhenOff() {
        disturb();
        cluster.mode = BalancerMode.OFF;
        assertThat(cluster.plan()).isEqualTo(Plan.EMPTY);
    }

    @Test
    void acceptsAClusterWithoutBrokersOrTopics() {
        assertThat(all(cluster.plan())).isEmpty();
        assertThat(all(cluster.addBrokers(3).plan())).isEmpty();
    }

    @Test
    void boundsThePlan() {
        cluster.addBrokers(2).addTopic("t", 2 * Schedule.MAX_LATER + 100, 1, 0);
        cluster.drain.add(2);
        Plan plan = cluster.plan();
        assertThat(plan.ready()).hasSize(MoveSlots.PER_BROKER);
        assertThat(plan.later()).hasSize(Schedule.MAX_LATER);
    }

    @Test
    void findsTheOnlySuitableBrokerForMovesBeyondTheBound() {
        cluster.addBrokers(2, "a", "b").addTopic("t", Schedule.MAX_LATER + 100, 2, 0);
        cluster.addBrokers(20, "a").addBrokers(1, "b").drain.add(2);
        cluster.mode = BalancerMode.ADVISE;
        Plan plan = cluster.plan();
        assertThat(all(plan))
                .hasSizeGreaterThan(Schedule.MAX_LATER)
                .allMatch(move -> target(move).contains(23));
        assertThat(plan.obstacles()).noneMatch(each -> each.goal() == Goal.DRAIN);
    }

    @Test
    void ignoresFiguresThatCannotBeTrue() {
        cluster.mode = BalancerMode.ADVISE;
        var partitions = cluster.addBrokers(3).addTopic("t", 6, 2, GIB);
        var loads = cluster.loads();
        var replicas = new TreeMap<PartitionId, ReplicaLoad>();
        replicas.put(partitions.get(0).id, new ReplicaLoad(Long.MAX_VALUE, 0, 0));
        replicas.put(partitions.get(2).id, new ReplicaLoad(-5, 0, 0));
        replicas.put(partitions.get(3).id, new ReplicaLoad(GIB, Long.MAX_VALUE, Long.MIN_VALUE));
        replicas.put(
                new PartitionId(partitions.get(0).id.topicId(), -1), new ReplicaLoad(GIB, 0, 0));
        replicas.put(new PartitionId(new Uuid(7, 7), 0), new ReplicaLoad(GIB, 0, 0));
        var directory =
                Map.of(
                        cluster.broker(1).directories.getFirst().id,
                        new DirectoryLoad("/data", 0, -1, 0));
        loads.put(1, new BrokerLoad(directory, replicas, false, true, 0));
        loads.put(77, requireNonNull(loads.get(2)));
        Plan plan = Planner.plan(cluster.input(loads));
        assertThat(all(plan)).isEmpty();
        assertThat(plan.obstacles()).isEmpty();
    }
}
