package dev.odradek.balance.planner;

import static dev.odradek.balance.InventedCluster.GIB;
import static dev.odradek.balance.InventedCluster.MINUTE_MS;
import static dev.odradek.balance.planner.Plans.all;
import static dev.odradek.balance.planner.Plans.obstacle;
import static dev.odradek.balance.planner.Plans.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Move;
import dev.odradek.balance.Plan;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DiskGoalTest {
    private final InventedCluster cluster = new InventedCluster();

    DiskGoalTest() {
        cluster.mode = BalancerMode.HEAL;
    }

    /// Adds partitions of these sizes in GiB to the first directory of broker 1.
    private void fill(long... sizes) {
        for (long size : sizes) {
            cluster.addPartition("t", 1)
                    .size(size * GIB)
                    .directories
                    .put(1, cluster.broker(1).directories.getFirst().id);
        }
    }

    @Test
    void movesTheSmallestReplicaThatSuffices() {
        cluster.addBrokers(2);
        fill(500, 250, 60, 10, 5, 5);
        assertThat(cluster.settle())
                .extracting(Move::goal, Move::bytes, Move::reason)
                .containsExactly(
                        tuple(
                                Goal.DISKS,
                                60 * GIB,
                                "Log directory /data/0 of broker 1 is 83% full."));
    }

    @Test
    void doesNotMoveALargeReplicaForTheMarginBelowTheBound() {
        cluster.addBrokers(2);
        fill(500, 290, 15);
        assertThat(cluster.settle()).extracting(Move::bytes).containsExactly(15 * GIB);
    }

    @Test
    void movesNothingForANewPartitionWhoseLeaderHasNoFigures() {
        cluster.addBrokers(3);
        fill(250, 250, 250);
        var loads = cluster.loads();
        loads.remove(2);
        cluster.addPartition("new", 2, 1);
        assertThat(all(Planner.plan(cluster.input(loads)))).isEmpty();
    }

    @Test
    void prefersAnotherDirectoryOfTheBroker() {
        var broker = cluster.addBroker(1, null, 100 * GIB, 100 * GIB, 200 * GIB);
        broker.directories.getLast().isCordoned = true;
        cluster.addBrokers(1);
        fill(45, 40);
        assertThat(cluster.settle())
                .extracting(Move::change)
                .containsExactly(
                        new Move.Directory(
                                1, broker.directories.get(0).id, broker.directories.get(1).id));
    }

    @Test
    void treatsDirectoriesOnOneVolumeAsOne() {
        var directories = cluster.addBroker(1, null, 1000 * GIB, 1000 * GIB).directories;
        cluster.addTopic("t", 17, 1, 50 * GIB);
        var loads = cluster.addBrokers(1).loads();
        var shared = new TreeMap<Uuid, DirectoryLoad>();
        directories.forEach(each ->
                shared.put(each.id, new DirectoryLoad(each.path, 1000 * GIB, 850 * GIB, 0)));
        loads.put(
                1, new BrokerLoad(shared, requireNonNull(loads.get(1)).replicas(), false, true, 0));
        assertThat(all(Planner.plan(cluster.input(loads))))
                .extracting(Plans::target)
                .containsExactly(List.of(2));
    }

    @Test
    void countsARunningDirectoryMove() {
        var directories = cluster.addBroker(1, null, 100 * GIB, 100 * GIB).directories;
        fill(45, 40);
        cluster.directoryMoves.add(
                new RunningDirectoryMove(
                        cluster.partition("t", 1).id,
                        1,
                        directories.get(0).id,
                        directories.get(1).id,
                        true,
                        -1));
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(plan.obstacles()).isEmpty();
    }

    @Test
    void relievesAKafkaBrokerThroughAnotherBroker() {
        cluster.addBroker(1, null, 100 * GIB, 100 * GIB).isKafka = true;
        cluster.addBrokers(1);
        fill(45, 40);
        assertThat(cluster.plan().ready()).extracting(Plans::target).containsExactly(List.of(2));

        cluster.broker(2).isKafka = true;
        assertThat(obstacle(cluster.plan(), Goal.DISKS).explanation()).contains("cannot be paced");
    }

    /// Cruise Control issue 1590: a rebalance filled one directory of a broker.
    @Test
    void neverFillsOneDirectoryOfATarget() {
        cluster.addBrokers(1);
        fill(50, 50, 50, 50, 50, 50);
        var target = cluster.addBroker(2, null, 100 * GIB, 1000 * GIB);
        target.directories.getFirst().foreignBytes = 40 * GIB;
        cluster.drain.add(1);

        target.isKafka = true;
        assertThat(all(cluster.plan())).isEmpty();

        target.isKafka = false;
        cluster.settle();
        assertThat(cluster.usedBytes(target, target.directories.getLast())).isEqualTo(300 * GIB);
    }

    @Test
    void assumesThatAKafkaBrokerPutsAllNewReplicasInOneDirectory() {
        cluster.addBrokers(1);
        fill(30, 30, 30);
        cluster.addBroker(2, null, 100 * GIB, 100 * GIB).isKafka = true;
        cluster.drain.add(1);
        Plan plan = cluster.plan();
        assertThat(plan.ready()).hasSize(2);
        assertThat(plan.later()).hasSize(1);
    }

    /// Redpanda issue 29241: stale figures made the planner overshoot.
    @Test
    void doesNotOvershootWithStaleFigures() {
        cluster.addBrokers(2);
        fill(100, 100, 100, 100, 100, 100, 100, 100, 50);
        var stale = cluster.loads();
        assertThat(cluster.plan().ready()).hasSize(1);
        cluster.start(cluster.plan().ready());
        assertThat(all(Planner.plan(cluster.input(stale)))).isEmpty();
        cluster.completeAll();
        assertThat(all(Planner.plan(cluster.input(stale)))).isEmpty();
    }

    @Test
    void reservesRoomForALeavingReplicaThatArrivedAfterTheFigures() {
        cluster.addBrokers(3);
        fill(500);
        var passing = cluster.addPartition("t", 3).size(500 * GIB);
        var loads = cluster.loads();
        cluster.reassign(passing, List.of(2));
        cluster.completeAll();
        cluster.reassign(passing, List.of(3));
        cluster.drain.add(1);

        Plan plan = Planner.plan(cluster.input(loads));
        assertThat(plan.ready()).isEmpty();
        assertThat(plan.later()).extracting(Plans::target).containsExactly(List.of(2));
    }

    @Test
    void remembersTheSizeOfAPartitionThatWasLastMeasuredDuringItsCopy() {
        cluster.addBrokers(2);
        cluster.addBroker(3, null, 400 * GIB);
        var moved = cluster.addPartition("t", 1).size(500 * GIB);
        cluster.reassign(moved, List.of(2));
        cluster.plan();
        var duringCopy = cluster.loads().get(2);
        cluster.completeAll();
        var loads = cluster.loads();
        loads.put(2, duringCopy);
        cluster.drain.addAll(List.of(1, 2));
        assertThat(all(Planner.plan(cluster.input(loads)))).isEmpty();

        // The partition may really have shrunk.
        moved.size(GIB);
        cluster.nowMs += MINUTE_MS;
        assertThat(cluster.plan().ready()).extracting(Plans::target).containsExactly(List.of(3));
    }

    @Test
    void explainsAWaitForAReassignmentToAFencedBroker() {
        cluster.addBrokers(2);
        fill(750, 100);
        cluster.reassign(cluster.partition("t", 1), List.of(2));
        assertThat(cluster.plan().obstacles()).isEmpty();

        cluster.fence(2);
        assertThat(obstacle(cluster.plan(), Goal.DISKS).explanation())
                .contains("85% full", "offline replica");
    }

    @Test
    void explainsAWaitForRoomOnTheTarget() {
        cluster.addBrokers(2).addBroker(3, null, 950 * GIB);
        fill(750, 100);
        cluster.reassign(cluster.addPartition("u", 2).size(750 * GIB), List.of(3));

        Plan plan = cluster.plan();
        assertThat(plan.ready()).isEmpty();
        assertThat(obstacle(plan, Goal.DISKS).explanation()).contains("85% full", "have room");
    }

    @Test
    void waitsForTheDeletionOfAMovedReplica() {
        cluster.addBrokers(2);
        fill(100, 100, 100, 100, 100, 100, 100, 100, 50);
        cluster.start(cluster.plan().ready());
        cluster.completeAll();
        cluster.broker(1).directories.getFirst().foreignBytes = 100 * GIB;
        cluster.nowMs += MINUTE_MS;
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.DISKS).explanation()).contains("85% full", "deletion");

        // Data that stays is foreign after all.
        cluster.nowMs += 3 * MINUTE_MS;
        assertThat(cluster.plan().ready()).hasSize(1);
    }

    @Test
    void noticesForeignDataWhilePlannedMovesDoNotStart() {
        cluster.addBrokers(2);
        fill(100, 100, 100, 100, 100, 100, 100, 100, 50);
        assertThat(all(cluster.plan())).hasSize(1);

        cluster.broker(1).directories.getFirst().foreignBytes = 100 * GIB;
        cluster.nowMs += MINUTE_MS;
        assertThat(all(cluster.plan())).hasSize(2);
    }

    /// A new controller cannot tell replicas that await deletion from foreign data.
    @Test
    void forgetsDataThatIsDeletedWhileReplicasLeave() {
        var directory = cluster.addBrokers(2).broker(1).directories.getFirst();
        fill(100, 100, 100, 100, 100, 100, 100, 50);
        directory.foreignBytes = 100 * GIB;
        cluster.start(cluster.plan().ready());
        cluster.completeAll();

        directory.foreignBytes = 0;
        fill(100);
        cluster.nowMs += MINUTE_MS;
        assertThat(all(cluster.plan())).isEmpty();

        // Another replica that awaits deletion does not bring the old estimate back.
        directory.foreignBytes = 100 * GIB;
        cluster.nowMs += MINUTE_MS;
        assertThat(all(cluster.plan())).isEmpty();
    }

    @Test
    void countsAFinishedDirectoryMoveThatTheFiguresDoNotShowYet() {
        cluster.addBroker(1, null, 100 * GIB, 100 * GIB);
        fill(45, 40);
        var stale = cluster.loads();
        cluster.start(cluster.plan().ready());

        var input = cluster.input(stale);
        Plan plan = Planner.plan(input);
        assertThat(all(plan)).isEmpty();
        assertThat(plan.memory().baselines()).isEqualTo(input.memory().baselines());
    }

    @Test
    void waitsWhileFiguresAreOld() {
        cluster.addBrokers(2);
        fill(450, 400);
        var old = cluster.loads();
        cluster.nowMs += 10 * MINUTE_MS;
        Plan plan = Planner.plan(cluster.input(old));
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.DISKS).explanation()).contains("current figures");
    }

    @Test
    void explainsWhyADirectoryStaysFull() {
        cluster.addBrokers(2).broker(1).directories.getFirst().foreignBytes = 850 * GIB;
        assertThat(obstacle(cluster.plan(), Goal.DISKS).explanation())
                .contains("85% full", "Delete other files");

        fill(50);
        cluster.isExcluded = "t"::equals;
        assertThat(obstacle(cluster.plan(), Goal.DISKS).explanation())
                .contains("odradek.balancer.exclude");

        cluster.isExcluded = _ -> false;
        cluster.broker(2).directories.getFirst().foreignBytes = 760 * GIB;
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.DISKS).explanation()).contains("has room");
    }

    @Test
    void relievesADirectoryFromWhichTheBrokerHasWithdrawnItsReplicas() {
        var partition = cluster.addBrokers(3).addPartition("t", 2, 1).size(200 * GIB);
        cluster.broker(1).directories.getFirst().foreignBytes = 790 * GIB;
        var loads = cluster.loads();
        partition.directories.put(1, DirectoryId.LOST);
        partition.isr = List.of(2);
        assertThat(Planner.plan(cluster.input(loads)).ready())
                .extracting(Move::goal, Plans::target)
                .containsExactly(tuple(Goal.DISKS, List.of(2, 3)));
    }

    @Test
    void reportsTheLackOfRoomRatherThanAnExcludedTopic() {
        cluster.addBrokers(2).broker(2).directories.getFirst().foreignBytes = 760 * GIB;
        fill(450, 400);
        cluster.addPartition("excluded", 1).size(GIB);
        cluster.isExcluded = "excluded"::equals;
        assertThat(obstacle(cluster.plan(), Goal.DISKS).explanation()).contains("has room");
    }

    @Test
    void relievesABrokerAtAMetadataVersionWithoutDirectoryIds() {
        cluster.addBrokers(2);
        fill(500, 250, 100);
        var loads = cluster.loads();
        loads.replaceAll((_, load) -> {
            var total =
                    Map.of(DirectoryId.MIGRATING, load.directories().values().iterator().next());
            return new BrokerLoad(total, load.replicas(), false, true, 0);
        });
        cluster.brokers.values().forEach(broker -> broker.directories.clear());
        cluster.partitions().forEach(each -> each.directories.put(1, DirectoryId.MIGRATING));
        assertThat(Planner.plan(cluster.input(loads)).ready())
                .extracting(Move::change, Move::bytes)
                .containsExactly(tuple(new Move.Replicas(List.of(1), List.of(2)), 100 * GIB));
    }
}
