package dev.odradek.broker.simulation.scripted;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.workload.slow.HoldChecks;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.LinkQuality;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// The topic `t`, whose partitions broker 2 leads. Each has a producer that writes one record at a
/// time with `acks=all`. Node 1 is the controller.
final class SlowFollowerWorld implements AutoCloseable {
    static final String TOPIC = "t";
    static final int LEADER = 2;

    private static final long WRITE_GAP_MS_MAX = 300;

    final SimCluster cluster;
    final ClusterAdmin admin;
    final HoldChecks checks;
    private final SplittableRandom random;
    private final List<Writer> writers = new ArrayList<>();

    /// @param replicas the replicas of each partition
    SlowFollowerWorld(ClusterSetup setup, SplittableRandom random, List<List<Integer>> replicas) {
        this.random = random.split();
        cluster = SimCluster.started(setup, random.nextLong());
        cluster.timeline.afterEachStep(cluster.ledger::inspect);
        checks = new HoldChecks(cluster);
        checks.begin();
        admin = cluster.newAdmin(_ -> {});
        admin.createTopic(TOPIC, replicas);
        cluster.timeline.await(
                () -> cluster.node(LEADER).partitions().size() == replicas.size(),
                "the topic is created");
        for (int index = 0; index < replicas.size(); index++) {
            var writer = new Writer(new TopicPartition(TOPIC, index));
            writers.add(writer);
            writer.client.loop().execute(writer::write);
        }
        runFor(random.nextLong(2_000, 4_000));
    }

    /// Delays the traffic between the leader and a follower.
    void delay(int follower, long roundTripMs) {
        var quality =
                roundTripMs == 0
                        ? LinkQuality.GOOD
                        : new LinkQuality(TimeUnit.MILLISECONDS.toNanos(roundTripMs) / 2, 0, 0, 0);
        var leader = cluster.node(LEADER).machine.host();
        var other = cluster.node(follower).machine.host();
        cluster.network.quality(leader, other, quality);
        cluster.network.quality(other, leader, quality);
    }

    /// Returns the first partition, as the controller's node knows it.
    PartitionRegistration partition() {
        return requireNonNull(cluster.node(1).image().topics().partition(TOPIC, 0));
    }

    void runFor(long ms) {
        cluster.timeline.runFor(ms);
    }

    /// Runs the cluster, and returns the longest time for which a write was pending meanwhile.
    long longestWriteMsIn(long ms) {
        writers.forEach(Writer::resetLongest);
        runFor(ms);
        return writers.stream().mapToLong(Writer::longestMs).max().orElseThrow();
    }

    @Override
    public void close() {
        cluster.close();
    }

    private final class Writer {
        private static final long IDLE = Long.MAX_VALUE;

        private final ClusterClient client = cluster.newClient();
        private final TopicPartition partition;
        private long pendingSinceMs = IDLE;
        private long longestMs;

        Writer(TopicPartition partition) {
            this.partition = partition;
        }

        void resetLongest() {
            longestMs = 0;
        }

        long longestMs() {
            return Math.max(longestMs, cluster.clock.monotonicMs() - pendingSinceMs);
        }

        void write() {
            pendingSinceMs = Math.min(pendingSinceMs, cluster.clock.monotonicMs());
            if (!(client.leader(partition) instanceof ClusterClient.Leader leader)) {
                retry();
                return;
            }
            var request =
                    new ClientBatch(null, -1, (short) -1, -1, 0, 1).request(partition, client);
            client.send(
                    leader.address(),
                    Apis.PRODUCE,
                    PeerChannel.RequestBuilder.of(request, true),
                    this::onOutcome);
        }

        private void onOutcome(PeerOutcome<ProduceResponse> outcome) {
            if (outcome instanceof PeerOutcome.Responded<ProduceResponse>(var response, _)
                    && response.responses().getFirst().partitionResponses().getFirst().errorCode()
                            == 0) {
                longestMs = longestMs();
                pendingSinceMs = IDLE;
                client.loop().schedule(random.nextLong(WRITE_GAP_MS_MAX), this::write);
            } else {
                retry();
            }
        }

        private void retry() {
            client.refresh();
            client.loop().schedule(ClusterClient.BACKOFF_MS, this::write);
        }
    }
}
