package dev.odradek.balance.planner;

import static dev.odradek.balance.InventedCluster.GIB;
import static dev.odradek.balance.planner.Plans.added;
import static dev.odradek.balance.planner.Plans.all;
import static dev.odradek.balance.planner.Plans.obstacle;
import static dev.odradek.balance.planner.Plans.target;
import static dev.odradek.wire.InternalTopics.REMOTE_LOG_METADATA;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.Plan;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.DirectoryId;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildGoalTest {
    private final InventedCluster cluster = new InventedCluster();

    RebuildGoalTest() {
        cluster.mode = BalancerMode.HEAL;
    }

    private void kill(int... brokerIds) {
        Arrays.stream(brokerIds).forEach(cluster::fence);
        cluster.nowMs += cluster.deadMs;
    }

    @Test
    void waitsUntilAFencedBrokerIsDead() {
        cluster.addBrokers(4).addPartition("t", 1, 2, 3).size(GIB);
        cluster.fence(3);
        cluster.nowMs += cluster.deadMs - 1;
        Plan waiting = cluster.plan();
        assertThat(all(waiting)).isEmpty();
        assertThat(obstacle(waiting, Goal.REBUILD).needsOperator()).isFalse();
        assertThat(obstacle(waiting, Goal.REBUILD).explanation())
                .contains("Broker 3 is fenced", "in 1 minute unless");

        cluster.nowMs++;
        assertThat(cluster.plan().ready())
                .extracting(Move::goal, Plans::target, Move::bytes)
                .containsExactly(tuple(Goal.REBUILD, List.of(1, 2, 4), GIB));
    }

    @Test
    void rebuildsAFencedBrokerAtOnceIfItIsDrained() {
        cluster.addBrokers(4).addPartition("t", 1, 2, 3);
        cluster.fence(3);
        cluster.drain.add(3);
        assertThat(cluster.plan().ready())
                .extracting(Move::goal, Plans::target)
                .containsExactly(tuple(Goal.REBUILD, List.of(1, 2, 4)));
    }

    @Test
    void startsWithTheFewestCopiesAndReplacesThemInOneMove() {
        cluster.addBrokers(6);
        cluster.addPartition("large", 1, 2, 5).size(10 * GIB);
        cluster.addPartition("small", 1, 5, 6).size(GIB);
        kill(5, 6);
        var ready = cluster.plan().ready();
        assertThat(ready).extracting(Move::topic).containsExactly("small", "large");
        assertThat(added(ready.getFirst())).hasSize(2);
    }

    @Test
    void givesTheLastRoomToTheRemoteLogMetadata() {
        cluster.addBrokers(2).addBroker(3, null, 100 * GIB);
        cluster.addPartition("tiered", 1, 2).size(75 * GIB);
        cluster.addPartition(REMOTE_LOG_METADATA, 1, 2).size(10 * GIB);
        kill(2);
        assertThat(cluster.plan().ready())
                .extracting(Move::topic)
                .containsExactly(REMOTE_LOG_METADATA);
    }

    @Test
    void rebuildsTheRemoteLogMetadataWhileOtherCopiesHoldAllSlots() {
        cluster.addBrokers(3);
        for (int i = 0; i < MoveSlots.PER_BROKER; i++) {
            cluster.reassign(cluster.addPartition("tiered", 1), List.of(3));
            cluster.addPartition(REMOTE_LOG_METADATA, 1, 2);
        }
        kill(2);
        assertThat(cluster.plan().ready())
                .extracting(Move::topic)
                .containsExactly(REMOTE_LOG_METADATA);
    }

    /// Cruise Control issue 695: a dead broker could not be removed for lack of samples.
    @Test
    void rebuildsByCountsWithoutAnyFigures() {
        cluster.addBrokers(5).addTopic("t", 20, 3, GIB);
        cluster.brokers.values().forEach(broker -> broker.reportsLoad = false);
        kill(5);
        assertThat(cluster.settle()).hasSize(12).allMatch(move -> move.bytes() == -1);
        assertThat(List.of(1, 2, 3, 4))
                .allSatisfy(id -> assertThat(cluster.replicaCount(id)).isBetween(14L, 16L));
    }

    @Test
    void waitsForTheSizeOfAPartitionWhoseLeaderHasJustStarted() {
        cluster.addBrokers(3).addPartition("t", 1, 2).size(GIB);
        cluster.broker(1).reportsLoad = false;
        cluster.broker(1).isAwaited = true;
        kill(2);
        Plan waiting = cluster.plan();
        assertThat(all(waiting)).isEmpty();
        assertThat(obstacle(waiting, Goal.REBUILD).needsOperator()).isFalse();
        assertThat(obstacle(waiting, Goal.REBUILD).explanation())
                .contains("has not reported its size");

        // The wait ends even if the report never arrives.
        cluster.broker(1).isAwaited = false;
        assertThat(cluster.plan().ready()).extracting(Plans::target).containsExactly(List.of(1, 3));
    }

    @Test
    void doesNotTakeTheSizeFromALaggingReplicaWhileTheLeaderStarts() {
        cluster.addBrokers(4).addPartition("t", 1, 2, 3).size(GIB).isr = List.of(1, 2);
        cluster.broker(1).reportsLoad = false;
        cluster.broker(1).isAwaited = true;
        kill(2);

        assertThat(obstacle(cluster.plan(), Goal.REBUILD).explanation())
                .contains("has not reported its size");
    }

    @Test
    void isNotLimitedByTheSlotsOfTheDeadBroker() {
        cluster.addBrokers(12).addTopic("t", 120, 3, GIB);
        kill(1);
        assertThat(cluster.plan().ready()).hasSizeGreaterThan(MoveSlots.PER_BROKER);
    }

    @Test
    void usesTheSlotsOfStalledMovesUntilTheyAreRedirected() {
        cluster.addBrokers(9);
        for (int i = 0; i < 2 * MoveSlots.PER_BROKER; i++) {
            cluster.addPartition("t", 2, 1);
        }
        for (int i = 0; i < MoveSlots.PER_BROKER; i++) {
            cluster.reassign(cluster.addPartition("stalled", 3, 2), List.of(3, 5));
        }
        kill(1);
        cluster.fence(5);
        assertThat(cluster.plan().ready())
                .hasSize(MoveSlots.PER_BROKER)
                .allMatch(move -> move.topic().equals("t"));

        cluster.drain.add(5);
        assertThat(cluster.plan().ready())
                .hasSize(MoveSlots.PER_BROKER)
                .allMatch(move -> move.topic().equals("stalled"));
    }

    @Test
    void prefersTheMissingRackButTakesAnotherIfThatIsFull() {
        cluster.addBrokers(6, "a", "b", "c").addPartition("t", 1, 2, 3).size(GIB);
        cluster.addPartition("other", 6).size(100 * GIB);
        kill(3);
        assertThat(target(cluster.plan().ready().getFirst())).containsExactly(1, 2, 6);

        cluster.broker(6).directories.getFirst().foreignBytes = 700 * GIB;
        assertThat(added(cluster.plan().ready().getFirst())).singleElement().isIn(4, 5);
    }

    @Test
    void waitsForTheOperatorIfOverAThirdOfTheBrokersAreGone() {
        cluster.addBrokers(5).addTopic("t", 10, 3, GIB);
        kill(4, 5);
        Plan braked = cluster.plan();
        assertThat(all(braked)).isEmpty();
        assertThat(braked.obstacles())
                .hasSize(2)
                .allMatch(Obstacle::needsOperator)
                .allSatisfy(each ->
                        assertThat(each.explanation())
                                .contains("(2 of 5)", "odradek.balancer.drain"));

        cluster.drain.add(4);
        assertThat(all(cluster.plan()))
                .hasSize(6)
                .noneMatch(move -> target(move).contains(4))
                .filteredOn(move -> target(move).contains(5))
                .hasSize(4);
    }

    @Test
    void waitsForTheOperatorIfARackOfSeveralBrokersIsGone() {
        cluster.addBrokers(6, "a", "b", "c").addTopic("t", 6, 3, GIB);
        kill(3);
        cluster.fence(6);
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(plan.obstacles())
                .extracting(Obstacle::brokerId, Obstacle::needsOperator)
                .containsExactly(tuple(3, true), tuple(6, false));
        assertThat(plan.obstacles().getFirst().explanation()).contains("all brokers of rack c");
    }

    @Test
    void rebuildsARackOfOneBroker() {
        cluster.addBrokers(4, "a", "b", "c").addPartition("t", 1, 2, 3);
        kill(3);
        assertThat(cluster.plan().ready())
                .extracting(Plans::target)
                .containsExactly(List.of(1, 2, 4));
    }

    @Test
    void doesNotCountDrainedAndStoppedBrokersAsGone() {
        cluster.addBrokers(6).addPartition("t", 1, 2, 3);
        cluster.drain.addAll(List.of(5, 6));
        kill(3, 5, 6);
        assertThat(cluster.plan().ready())
                .extracting(Plans::target)
                .containsExactly(List.of(1, 2, 4));
    }

    @Test
    void timesAnUnregisteredBrokerItself() {
        cluster.addBrokers(4).addPartition("t", 1, 2, 3);
        cluster.fence(3);
        cluster.brokers.remove(3);
        assertThat(obstacle(cluster.plan(), Goal.REBUILD).explanation()).contains("not registered");
        cluster.nowMs += cluster.deadMs;
        assertThat(cluster.plan().ready())
                .extracting(Plans::target)
                .containsExactly(List.of(1, 2, 4));
    }

    @Test
    void rebuildsAFailedDirectoryOnAnotherBroker() {
        cluster.addBroker(1, null, 100 * GIB, 100 * GIB);
        cluster.addBrokers(1);
        cluster.addPartition("t", 1, 2);
        cluster.addPartition("t", 1, 2);
        cluster.failDirectory(1, 1);
        assertThat(obstacle(cluster.plan(), Goal.REBUILD).explanation())
                .contains("t-1", "Add a broker", "repair broker 1");

        cluster.addBrokers(1);
        assertThat(cluster.plan().ready())
                .extracting(move -> move.partition().partition(), Plans::target, Move::reason)
                .containsExactly(
                        tuple(1, List.of(3, 2), "A log directory of broker 1 has failed."));
    }

    @Test
    void letsAStartingBrokerRecreateTheReplicasOfAReplacedDisk() {
        cluster.addBroker(1, null, 100 * GIB, 100 * GIB);
        cluster.addBrokers(2).addPartition("t", 1, 2);
        cluster.failDirectory(1, 0);
        cluster.broker(1).isStarting = true;
        Plan waiting = cluster.plan();
        assertThat(all(waiting)).isEmpty();
        assertThat(obstacle(waiting, Goal.REBUILD).explanation())
                .contains("Broker 1 has just started", "1 replica");

        cluster.broker(1).isStarting = false;
        assertThat(cluster.plan().ready()).extracting(Plans::target).containsExactly(List.of(3, 2));
    }

    @Test
    void givesAWithdrawnReplicaTimeToReturn() {
        var partition = cluster.addBrokers(3).addPartition("t", 1, 2);
        partition.directories.put(2, DirectoryId.LOST);
        partition.isr = List.of(1);
        Plan waiting = cluster.plan();
        assertThat(all(waiting)).isEmpty();
        assertThat(obstacle(waiting, Goal.REBUILD).explanation()).contains("full or stalled");
        cluster.nowMs += cluster.deadMs;
        assertThat(cluster.plan().ready()).extracting(Plans::target).containsExactly(List.of(1, 3));
    }

    @Test
    void leavesAnOfflinePartitionAlone() {
        cluster.addBrokers(4).addPartition("t", 1);
        kill(1);
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.REBUILD).explanation()).contains("t-0", "no leader");
    }

    @Test
    void reportsMissingRoom() {
        cluster.addBrokers(4).addPartition("t", 1, 2, 3).size(100 * GIB);
        cluster.broker(4).directories.getFirst().foreignBytes = 701 * GIB;
        kill(3);
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.REBUILD).explanation())
                .contains("odradek.balancer.disk.percent");
    }

    @Test
    void movesExcludedTopicsAndKeepsReplicasOnCordonedBrokers() {
        cluster.addBrokers(4).addPartition("t", 1, 2, 3);
        cluster.isExcluded = _ -> true;
        cluster.broker(2).directories.getFirst().isCordoned = true;
        kill(3);
        assertThat(cluster.plan().ready())
                .extracting(Plans::target)
                .containsExactly(List.of(1, 2, 4));
    }

    @Test
    void namesRetiredBrokersThatCountTowardTheBrake() {
        cluster.addBrokers(4).addTopic("t", 4, 3, GIB);
        cluster.addBrokers(2);
        List.of(4, 5, 6).forEach(cluster::fence);
        cluster.nowMs += cluster.deadMs;
        assertThat(obstacle(cluster.plan(), Goal.REBUILD).explanation())
                .contains("3 of 6", "Brokers [5, 6] have no replicas");

        cluster.brokers.keySet().removeAll(List.of(5, 6));
        cluster.settle();
        assertThat(cluster.replicaCount(4)).isZero();
    }

    /// The only in-sync replica of the running copy reports nothing.
    @ParameterizedTest
    @CsvSource({"50, true", "75, false"})
    void takesTheSizeOfARunningCopyFromTheDeadBroker(long copyingGib, boolean starts) {
        cluster.addBroker(1, null, 1_000 * GIB).directories.getFirst().isCordoned = true;
        IntStream.of(2, 4).forEach(id -> cluster.addBroker(id, null, 1_000 * GIB));
        cluster.addBroker(3, null, 100 * GIB);
        var copying = cluster.addPartition("copying", 1, 2).size(copyingGib * GIB);
        cluster.addPartition("next", 4, 2).size(10 * GIB);
        var last = requireNonNull(cluster.loads().get(2));
        cluster.fence(2);
        cluster.nowMs += cluster.deadMs;
        cluster.reassign(copying, List.of(1, 3));
        var loads = cluster.loads();
        loads.remove(1);
        loads.put(2, last);

        Plan plan = Planner.plan(cluster.input(loads));

        assertThat(plan.ready().stream().anyMatch(move -> Plans.added(move).contains(3)))
                .isEqualTo(starts);
    }
}
