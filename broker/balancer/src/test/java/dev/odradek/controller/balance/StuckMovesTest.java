package dev.odradek.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.balance.planner.MoveSlots;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StuckMovesTest {
    private static final long NOTICED_MS = 45_000;

    private final BalancedCluster cluster = new BalancedCluster(4);

    @ParameterizedTest
    @ValueSource(strings = {"advise", "heal"})
    void reportsAnOperatorsMoveUntilItAdvancesAndLeavesItAlone(String mode) {
        cluster.create("t", 1, 1, 2);
        cluster.start(mode).base.reassign("t", List.of(1, 4));
        cluster.run(MoveProgress.STUCK_AFTER_MS - 1_000);
        assertThat(cluster.status().stuckMoves()).isZero();

        cluster.run(10_000);
        assertThat(cluster.status().stuckMoves()).isOne();
        assertThat(calls())
                .singleElement()
                .asString()
                .startsWith("The move of t-0 is stuck: broker 4 copies nothing");
        assertThat(cluster.partition(0).addingReplicas()).containsExactly(4);

        cluster.copiedBytes.put(0, 1L);
        cluster.run(7_000);
        assertThat(cluster.status().stuckMoves()).isZero();
        assertThat(calls()).isEmpty();
    }

    @Test
    void doesNotJudgeWithoutNewFigures() {
        cluster.create("t", 1, 1, 2);
        cluster.start("heal").base.reassign("t", List.of(1, 4));
        cluster.reportsFigures = false;

        cluster.run(2 * NOTICED_MS);

        assertThat(cluster.status().stuckMoves()).isZero();
    }

    @Test
    void reportsAMoveToAFencedBroker() {
        cluster.create("t", 1, 1, 2);
        cluster.start("heal").base.reassign("t", List.of(1, 4));
        cluster.kill(4);

        cluster.run(NOTICED_MS);

        assertThat(cluster.status().obstacles().getFirst().explanation())
                .contains("stuck: broker 4 is down");
    }

    @ParameterizedTest
    @CsvSource({"4, 3", "5, 0"})
    void onlyManyCopiesMayWaitForTheirTurn(int copies, int stuck) {
        for (int i = 1; i < copies; i++) {
            startIdleMove("idle" + i);
        }
        cluster.create("t", 2, 1, 2);
        var request = new AlterPartitionReassignmentsRequest();
        var second =
                new AlterPartitionReassignmentsRequest.ReassignablePartition()
                        .partitionIndex(1)
                        .replicas(List.of(1, 4));
        request.topics()
                .add(
                        new AlterPartitionReassignmentsRequest.ReassignableTopic()
                                .name("t")
                                .partitions(List.of(second)));
        cluster.start("heal").base.call(Apis.ALTER_PARTITION_REASSIGNMENTS, request);

        for (long size = 1; size < 10; size++) {
            cluster.copiedBytes.put(1, size);
            cluster.run(10_000);
        }

        assertThat(cluster.status().stuckMoves()).isEqualTo(stuck);
    }

    @Test
    void rebuildUsesTheSlotsOfStuckMovesAndAvoidsTheirTarget() {
        for (int i = 0; i < MoveSlots.PER_BROKER; i++) {
            startIdleMove("idle" + i);
        }
        cluster.create("t", 1, 2, 3);
        cluster.set("dead.ms", 1_000).start("heal").kill(3);

        cluster.run(NOTICED_MS);

        assertThat(cluster.partition(0).addingReplicas()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void redirectsAStuckMoveOfAPartitionThatLosesAReplica(int kept) {
        cluster.create("t", 1, 1, 3);
        cluster.set("dead.ms", 1_000).start("heal").base.reassign("t", List.of(kept, 4));
        cluster.kill(3);

        cluster.run(NOTICED_MS);

        assertThat(cluster.partition(0).addingReplicas()).containsExactly(2);
        assertThat(calls()).anyMatch(each -> each.startsWith("Recent moves to broker 4"));
    }

    @Test
    void restsOnceEveryTargetHasFailed() {
        cluster.create("t", 1, 1, 3);
        cluster.set("dead.ms", 1_000).start("heal").kill(3);

        cluster.run(MoveProgress.SUSPECT_MS);

        assertThat(cluster.status().counters().started()).isEqualTo(2);
        assertThat(cluster.status().stuckMoves()).isOne();
    }

    @Test
    void directoryMoveIsStuckWhileItsRemainderDoesNotShrink() {
        var invented = new InventedCluster().addBrokers(1);
        PartitionId id = invented.addPartition("t", 1).id;
        var progress = new MoveProgress();
        var verdicts = new ArrayList<Boolean>();

        for (long remaining : List.of(100L, 90L, 90L, 95L, 94L)) {
            invented.directoryMoves.clear();
            invented.directoryMoves.add(
                    new RunningDirectoryMove(
                            id, 1, new Uuid(1, 1), new Uuid(1, 2), true, remaining));
            invented.nowMs += NOTICED_MS;
            verdicts.add(progress.update(invented.input()).isStuck(id, 1));
        }

        assertThat(verdicts).containsExactly(false, false, true, true, false);
    }

    private void startIdleMove(String topic) {
        cluster.create(topic, 1, 1, 2);
        cluster.base.reassign(topic, List.of(1, 4));
    }

    /// Returns the obstacles that need the operator.
    private List<String> calls() {
        return cluster.status().obstacles().stream()
                .filter(Obstacle::needsOperator)
                .map(Obstacle::explanation)
                .toList();
    }
}
