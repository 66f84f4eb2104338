package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    private final SimCluster cluster = SimCluster.started(new ClusterSetup(PLAN).with(SETTINGS), 1);
    private final ClusterClient client = cluster.newClient();
    private final ClusterAdmin admin = cluster.newAdmin(_ -> {});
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
        cluster.timeline.runFor(500);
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
        cluster.node(2).restart();
        assertSuccessorHasAllRecords();
    }

    private void assertSuccessorHasAllRecords() {
        ClusterNode successor = cluster.node(3);
        await(() -> successor.partitions().stream().anyMatch(Partition::isLeader));
        cluster.timeline.runFor(1_000);
        assertThat(acknowledged)
                .isPositive()
                .isLessThanOrEqualTo(successor.partitions().iterator().next().log().logEndOffset());
    }

    private void start(Integer... replicas) {

        admin.createTopic("t", List.of(List.of(replicas)));
        cluster.timeline.runFor(10_000);
        client.loop().execute(client::refresh);
        await(() -> client.leader(PARTITION) != null);
        client.loop().execute(this::produce);
        cluster.timeline.runFor(550);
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

    private void await(BooleanSupplier condition) {
        assertThat(cluster.timeline.runUntil(condition, 60_000)).isTrue();
    }
}
