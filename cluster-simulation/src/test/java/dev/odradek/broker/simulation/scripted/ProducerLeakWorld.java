package dev.odradek.broker.simulation.scripted;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.Api;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.ProduceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Two partitions on the brokers 2 and 3, whose producer budget is tiny. A client of each partition
/// creates a producer for each record. Node 1 is the controller and the transaction coordinator.
final class ProducerLeakWorld implements AutoCloseable {
    static final int LIMIT_ENTRIES = 2_400;
    static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("t", 0), new TopicPartition("t", 1));
    static final List<Integer> BROKERS = List.of(2, 3);

    private static final int ENTRY_BYTES = 160;
    private static final long DAY_MS = 86_400_000;

    /// A record of a producer that writes nothing else.
    ///
    /// @param sentMs the time before the first attempt
    record Write(TopicPartition partition, long producerId, long offset, long sentMs) {}

    final SimCluster cluster;
    final ClusterAdmin admin;

    /// The acknowledged writes, in the order of their acknowledgments.
    final List<Write> writes = new ArrayList<>();

    /// The pause of the leaking clients between two producers.
    long leakGapMs = 1_000;

    boolean isLeaking = true;

    private final ClusterClient client;
    private long nextProducerId = 1_000_000;

    ProducerLeakWorld(long seed) {
        var settings =
                Map.of(
                        "odradek.producer.state.max.bytes",
                                Integer.toString(LIMIT_ENTRIES * ENTRY_BYTES),
                        "producer.id.expiration.ms", Integer.toString(Integer.MAX_VALUE),
                        "metadata.max.idle.interval.ms", "0",
                        "replica.fetch.wait.max.ms", "2000",
                        "transaction.state.log.num.partitions", "1");
        var plan = new ClusterPlan(1, true, 3, 1, 1, false, 30_000);
        cluster = SimCluster.started(new ClusterSetup(plan).with(settings), seed);
        client = cluster.newClient();
        admin = cluster.newAdmin(_ -> {});
        admin.createTopic("t", List.of(BROKERS, BROKERS.reversed()));
        cluster.timeline.runFor(5_000);
        for (TopicPartition partition : PARTITIONS) {
            ClusterClient leaking = cluster.newClient();
            leaking.loop().execute(() -> leak(leaking, partition));
        }
    }

    long nowMs() {
        return cluster.clock.monotonicMs();
    }

    private void leak(ClusterClient leaking, TopicPartition partition) {
        long producerId = nextProducerId++;
        long sentMs = nowMs();
        produce(
                leaking,
                partition,
                firstBatch(null, producerId, (short) 0),
                offset -> {
                    writes.add(new Write(partition, producerId, offset, sentMs));
                    if (isLeaking) {
                        leaking.loop().schedule(leakGapMs, () -> leak(leaking, partition));
                    }
                });
    }

    static ClientBatch firstBatch(@Nullable String transactionalId, long producerId, short epoch) {
        return new ClientBatch(transactionalId, producerId, epoch, 0, 0, 1);
    }

    /// Waits for the acknowledgment of a batch, and returns its offset.
    long produce(TopicPartition partition, ClientBatch batch) {
        var offset = new CompletableFuture<Long>();
        client.loop().execute(() -> produce(client, partition, batch, offset::complete));
        return join(offset);
    }

    /// Retries until the batch is acknowledged. Its timestamp makes the producer look idle.
    private void produce(
            ClusterClient sender,
            TopicPartition partition,
            ClientBatch batch,
            LongConsumer onOffset) {
        Runnable retry =
                () -> {
                    sender.refresh();
                    sender.loop().schedule(500, () -> produce(sender, partition, batch, onOffset));
                };
        if (!(sender.leader(partition) instanceof ClusterClient.Leader leader)) {
            retry.run();
            return;
        }
        Uuid topicId = sender.topicId(partition.topic());
        sender.send(
                leader.address(),
                Apis.PRODUCE,
                _ -> batch.request(partition, topicId, SimClock.WALL_START_MS - 3 * DAY_MS),
                outcome -> {
                    if (outcome
                            instanceof PeerOutcome.Responded<ProduceResponse>(var response, _)) {
                        var result =
                                response.responses().getFirst().partitionResponses().getFirst();
                        if (result.errorCode() == 0) {
                            onOffset.accept(result.baseOffset());
                            return;
                        }
                    }
                    retry.run();
                });
    }

    /// Repeats a request to the transaction coordinator until it succeeds.
    <Q extends Message, R extends Message> R callCoordinator(
            Api<Q, R> api, Q request, ToIntFunction<R> errorCode) {
        for (int attempt = 0; attempt < 100; attempt++) {
            call(
                    1,
                    Apis.FIND_COORDINATOR,
                    new FindCoordinatorRequest().keyType((byte) 1).coordinatorKeys(List.of("any")));
            TopicImage topic =
                    cluster.state.image().topics().topic(InternalTopics.TRANSACTION_STATE);
            int leader = topic == null ? -1 : requireNonNull(topic.partition(0)).leader();
            if (leader >= 0
                    && call(leader, api, request) instanceof PeerOutcome.Responded<R>(R response, _)
                    && errorCode.applyAsInt(response) == 0) {
                return response;
            }
            cluster.timeline.runFor(500);
        }
        throw new ViolationException(Timeline.PROGRESS, "%s keeps failing", api);
    }

    private <Q extends Message, R extends Message> PeerOutcome<R> call(
            int nodeId, Api<Q, R> api, Q request) {
        var outcome = new CompletableFuture<PeerOutcome<R>>();
        client.loop()
                .execute(() ->
                        client.send(
                                ClusterPlan.brokerAddress(nodeId),
                                api,
                                _ -> request,
                                outcome::complete));
        return join(outcome);
    }

    private <T> T join(CompletableFuture<T> result) {
        ViolationException.check(
                cluster.timeline.runUntil(result::isDone, 120_000),
                Timeline.PROGRESS,
                "a request gets no response");
        return result.join();
    }

    /// Returns the replicas of the leaking partitions on a broker.
    List<PartitionLog> logs(int broker) {
        return cluster.node(broker).partitions().stream()
                .filter(each -> PARTITIONS.contains(each.topicPartition()))
                .map(Partition::log)
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
