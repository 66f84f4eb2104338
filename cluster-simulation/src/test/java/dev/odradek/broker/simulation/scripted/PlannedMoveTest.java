package dev.odradek.broker.simulation.scripted;

import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.cluster.SimCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests each planned leader change in a [HandoverWorld].
class PlannedMoveTest {
    private final HandoverWorld world = new HandoverWorld(1, 3);
    private final SimCluster cluster = world.cluster;
    private final ClusterAdmin admin = world.admin;

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2"})
    void reassignmentOfOnlyReplicaLosesNothing(String minIsr) {
        world.start(2);
        admin.alter("t", Map.of("min.insync.replicas", minIsr));
        admin.reassign("t", 0, List.of(3));
        world.assertSuccessorHasAllRecords();
    }

    @Test
    void removalOfLeaderLosesNothing() {
        world.start(2, 3);
        admin.reassign("t", 0, List.of(3));
        world.assertSuccessorHasAllRecords();
    }

    @Test
    void preferredElectionLosesNothing() {
        world.start(2, 3);
        admin.reassign("t", 0, List.of(3, 2));
        cluster.timeline.runFor(500);
        admin.elect("t", 0);
        world.assertSuccessorHasAllRecords();
    }

    @Test
    void drainLosesNothing() {
        world.start(2, 3);
        admin.alterCluster(Map.of("odradek.balancer.mode", "heal", "odradek.balancer.drain", "2"));
        world.assertSuccessorHasAllRecords();
    }

    @Test
    void controlledShutdownLosesNothing() {
        world.start(2, 3);
        cluster.node(2).restart();
        world.assertSuccessorHasAllRecords();
    }
}
