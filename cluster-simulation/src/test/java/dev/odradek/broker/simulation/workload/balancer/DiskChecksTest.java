package dev.odradek.broker.simulation.workload.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.IdempotentProducer;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the limits within which [DiskChecks] accepts a full disk as the reason for a move.
class DiskChecksTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int SOURCE = 1;
    private static final int TARGET = 2;

    private final SimCluster cluster =
            SimCluster.started(
                    new ClusterSetup(new ClusterPlan(1, true, 2, 1, 1, true, 30_000)), 1);
    private final ClusterAdmin admin = cluster.newAdmin(_ -> {});
    private final DiskChecks checks = new DiskChecks(cluster.fleet);

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"75000, 1, true", "75001, 1, false", "75000, 0, false"})
    void formerSizeFillsDiskOnlyIfItIsRecentAndDoesNotFit(
            long ageMs, int missingBytes, boolean isFull) {
        writeRecord();
        checks.sample(0);
        long formerBytes = checks.sizeBytes(ORDERS);
        moveAndEmptyPartition();
        checks.sample(1);

        SimVolume volume = cluster.fleet.directories(TARGET).getFirst().volume();
        ClusterImage image = cluster.state.image();
        var states = new BrokerStates(image, RequestedBalance.of(image), Map.of(), ageMs);
        long boundBytes = volume.usedBytes() + formerBytes - missingBytes;
        volume.capacityBytes(Math.ceilDiv(boundBytes * 100, states.settings().diskPercent()));
        checks.sample(ageMs);

        assertThat(checks.wasFull(TARGET, states, ageMs)).isEqualTo(isFull);
    }

    private void writeRecord() {
        admin.createTopic(ORDERS.topic(), List.of(List.of(SOURCE)));
        var history = new History();
        var producer =
                new IdempotentProducer(
                        0, cluster.newClient(), history, cluster.state::isNewestLeader);
        producer.begin();
        producer.write(ORDERS, 1);
        cluster.timeline.await(() -> history.acknowledged() == 1, "the record is written");
    }

    private void moveAndEmptyPartition() {
        admin.reassign(ORDERS.topic(), ORDERS.partition(), List.of(TARGET));
        cluster.timeline.await(() -> cluster.node(SOURCE).partitions().isEmpty(), "the move ends");
        ClusterNode target = cluster.node(TARGET);
        PartitionLog log = target.partitions().iterator().next().log();
        target.machine.process().queue("emptying", 1).execute(() -> log.truncateFullyAndStartAt(1));
        cluster.timeline.runFor(1_000);
    }
}
