package dev.odradek.broker.simulation.scripted;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.sim.LinkQuality;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// One partition whose leader, broker 2, is replaced by broker 3 while a producer writes to it with
/// `acks=1`. Followers fetch only every 100 ms, so they always lack some records. Node 1 is the
/// controller.
final class HandoverWorld implements AutoCloseable {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final long WRITE_GAP_MS = 10;
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "replica.fetch.min.bytes",
                    "1000000",
                    "replica.fetch.wait.max.ms",
                    "100",
                    "log.dirs",
                    "/data",
                    "metadata.log.dir",
                    "/metadata");

    final SimCluster cluster;
    final ClusterAdmin admin;
    private final ClusterClient client;
    private long acknowledged;

    HandoverWorld(long seed, int brokers) {
        var plan = new ClusterPlan(1, true, brokers, 1, 1, false, 30_000);
        cluster = SimCluster.started(new ClusterSetup(plan).with(SETTINGS), seed);
        client = cluster.newClient();
        admin = cluster.newAdmin(_ -> {});
    }

    /// Creates the topic `t`, and starts the producer.
    void start(Integer... replicas) {
        admin.createTopic("t", List.of(List.of(replicas)));
        cluster.timeline.runFor(10_000);
        client.loop().execute(client::refresh);
        cluster.timeline.await(() -> client.leader(PARTITION) != null, "the topic is created");
        client.loop().execute(this::produce);
        cluster.timeline.runFor(550);
    }

    /// Delays what the leader sends to other nodes.
    void delayLeader(long delayMs, int... receivers) {
        var slow = new LinkQuality(TimeUnit.MILLISECONDS.toNanos(delayMs), 0, 0, 0);
        for (int id : receivers) {
            cluster.network.quality(
                    cluster.node(2).machine.host(), cluster.node(id).machine.host(), slow);
        }
    }

    void assertSuccessorHasAllRecords() {
        ClusterNode successor = cluster.node(3);
        ViolationException.check(
                cluster.timeline.runUntil(
                        () -> successor.partitions().stream().anyMatch(Partition::isLeader),
                        60_000),
                Timeline.PROGRESS,
                "broker 3 does not take over");
        cluster.timeline.runFor(3_000);
        long kept = successor.partitions().iterator().next().log().logEndOffset();
        ViolationException.check(
                acknowledged > 0 && kept >= acknowledged,
                History.ACKNOWLEDGED_KEPT,
                "the successor has %d of %d acknowledged records",
                kept,
                acknowledged);
    }

    /// Writes to the first leader until it returns an error.
    private void produce() {
        var request =
                new ClientBatch(null, -1, (short) -1, -1, acknowledged, 1)
                        .request(PARTITION, client)
                        .acks((short) 1);
        client.send(
                requireNonNull(client.leader(PARTITION)).address(),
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
                        client.loop().schedule(WRITE_GAP_MS, this::produce);
                    }
                });
    }

    @Override
    public void close() {
        cluster.close();
    }
}
