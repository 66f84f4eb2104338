package dev.odradek.broker.simulation.workload.recovery;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.RecoveryEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceResponse;
import java.util.List;
import java.util.SplittableRandom;

/// Produces with `acks=1`, without idempotence and without retries. It writes a burst whenever the
/// operator may move a leader, so that the change finds records in flight.
final class LeaderOnlyProducer {
    private static final int NUMBER = Topics.PRODUCERS_MAX;
    private static final long GAP_MS_MAX = 400;
    // A demotion gives no notice for a burst, but must find records in flight too.
    private static final long DEMOTION_GAP_MS_MAX = 60;
    private static final int BURST_RECORDS = 12;

    private final SimCluster cluster;
    private final Topics topics;
    private final ClusterClient client;
    private final SplittableRandom random;
    private long nextNumber;
    private int inFlight;
    private boolean isStopped;

    LeaderOnlyProducer(SimCluster cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
        this.client = cluster.newClient();
        this.random = cluster.newRandom();
        topics.history.allowReordering(NUMBER);
    }

    void begin() {
        topics.admin.onLeaderMove(partition -> burst(partition, BURST_RECORDS));
        writeLater();
    }

    void burst(TopicPartition partition, int records) {
        client.loop().execute(() -> write(partition, records));
    }

    /// Writes one record to a broker, without waiting for metadata to name it as the leader.
    void writeTo(int brokerId, TopicPartition partition) {
        client.loop()
                .execute(() -> {
                    if (!isStopped) {
                        send(ClusterPlan.brokerAddress(brokerId), partition, () -> {});
                    }
                });
    }

    void end() {
        isStopped = true;
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    private void writeLater() {
        client.loop()
                .schedule(
                        random.nextLong(
                                cluster.setup.hasSlowBroker ? DEMOTION_GAP_MS_MAX : GAP_MS_MAX),
                        () -> {
                            List<TopicPartition> partitions = topics.partitions();
                            if (!partitions.isEmpty()) {
                                write(partitions.get(random.nextInt(partitions.size())), 1);
                            }
                            if (!isStopped) {
                                writeLater();
                            }
                        });
    }

    /// Writes each record as soon as the previous one is acknowledged.
    private void write(TopicPartition partition, int count) {
        if (isStopped || count == 0 || !topics.partitions().contains(partition)) {
            return;
        }
        ClusterClient.Leader leader = client.leader(partition);
        if (leader == null) {
            client.refresh();
            return;
        }
        send(leader.address(), partition, () -> write(partition, count - 1));
    }

    private void send(PeerAddress broker, TopicPartition partition, Runnable onAcknowledged) {
        long value = History.value(NUMBER, nextNumber++);
        topics.history.sending(partition, value);
        inFlight++;
        client.send(
                broker,
                Apis.PRODUCE,
                _ ->
                        new ClientBatch(null, -1, (short) -1, -1, value, 1)
                                .request(partition, client)
                                .acks((short) 1),
                outcome -> {
                    inFlight--;
                    if (outcome instanceof PeerOutcome.Responded<ProduceResponse> responded) {
                        var result =
                                responded
                                        .response()
                                        .responses()
                                        .getFirst()
                                        .partitionResponses()
                                        .getFirst();
                        if (result.errorCode() == ErrorCode.NONE.code()) {
                            cluster.events.count(RecoveryEvent.LEADER_ONLY_ACKNOWLEDGED);
                            topics.history.acknowledgedByLeader(
                                    partition, value, result.baseOffset());
                            onAcknowledged.run();
                            return;
                        }
                    }
                    client.refresh();
                });
    }
}
