package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replaces the leader, broker 2, while a producer writes to it with `acks=1`. Followers fetch only
/// every 100 ms, so they always lack some records.
class PlannedMoveTest {
    private static final ClusterPlan PLAN = new ClusterPlan(1, true, 3, 1, 1, false, 30_000);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final Map<String, String> SETTINGS =
            Map.of("replica.fetch.min.bytes", "1000000", "replica.fetch.wait.max.ms", "100");

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimTasks tasks = new SimTasks(new SimClock(), random.split());
    private final SimNetwork network = new SimNetwork(tasks, random.split());
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final ClusterClient client = client("producer");
    private final ClusterAdmin admin =
            new ClusterAdmin(client("admin"), PLAN, random.split(), true, _ -> {});
    private long acknowledged;

    @ParameterizedTest
    @ValueSource(strings = {"1", "2"})
    void reassignmentOfOnlyReplicaLosesNothing(String minIsr) {
        start(2);
        admin.alter("t", Map.of("min.insync.replicas", minIsr));
        admin.reassign("t", 0, List.of(3));
        assertSuccessorHasAllRecords();
    }

    @Test
    void removalOfLeaderLosesNothing() {
        start(2, 3);
        admin.reassign("t", 0, List.of(3));
        assertSuccessorHasAllRecords();
    }

    @Test
    void preferredElectionLosesNothing() {
        start(2, 3);
        admin.reassign("t", 0, List.of(3, 2));
        tasks.runForMs(500);
        admin.elect("t", 0);
        assertSuccessorHasAllRecords();
    }

    @Test
    void drainLosesNothing() {
        start(2, 3);
        admin.alterCluster(Map.of("odradek.balancer.mode", "heal", "odradek.balancer.drain", "2"));
        assertSuccessorHasAllRecords();
    }

    @Test
    void controlledShutdownLosesNothing() {
        start(2, 3);
        nodes.get(1).restart();
        assertSuccessorHasAllRecords();
    }

    private void assertSuccessorHasAllRecords() {
        ClusterNode successor = nodes.get(2);
        await(() -> successor.partitions().stream().anyMatch(Partition::isLeader));
        tasks.runForMs(1_000);
        assertThat(acknowledged)
                .isPositive()
                .isLessThanOrEqualTo(successor.partitions().iterator().next().log().logEndOffset());
        assertThat(failures).isEmpty();
    }

    private void start(Integer... replicas) {
        for (int id : PLAN.brokerIds()) {
            var node =
                    new ClusterNode(
                            id,
                            machine(ClusterPlan.host(id)),
                            PLAN.config(id, SETTINGS),
                            random.split(),
                            tasks.queue("operator", Integer.MAX_VALUE),
                            false,
                            failures::add);
            node.format((short) 0, false, false);
            nodes.add(node);
        }
        nodes.forEach(ClusterNode::start);
        await(() -> nodes.stream().allMatch(ClusterNode::isServing));
        admin.createTopic("t", List.of(List.of(replicas)));
        tasks.runForMs(10_000);
        client.loop().execute(client::refresh);
        await(() -> client.leader(PARTITION) != null);
        client.loop().execute(this::produce);
        tasks.runForMs(550);
    }

    /// Writes to the first leader until it returns an error.
    private void produce() {
        var request =
                new ClientBatch(null, -1, (short) -1, -1, acknowledged, 1)
                        .request(PARTITION, client)
                        .acks((short) 1);
        client.send(
                Objects.requireNonNull(client.leader(PARTITION)).address(),
                Apis.PRODUCE,
                PeerChannel.RequestBuilder.of(request, true),
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<ProduceResponse>(var response, _)
                            && response.responses()
                                            .getFirst()
                                            .partitionResponses()
                                            .getFirst()
                                            .errorCode()
                                    == 0) {
                        acknowledged++;
                        client.loop().schedule(1, this::produce);
                    }
                });
    }

    private ClusterClient client(String host) {
        return new ClusterClient(
                machine(host), PLAN.bootstrap(), random.split(), VersionCap.STABLE);
    }

    private SimMachine machine(String host) {
        return new SimMachine(tasks, network, host, random.split(), MetadataOrder.JOURNALLED);
    }

    private void await(BooleanSupplier condition) {
        assertThat(tasks.runUntil(condition, 60_000)).isTrue();
    }
}
