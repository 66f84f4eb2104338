package dev.odradek.broker.simulation.scripted;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimProcess;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A client that repeats one request to the leader of a partition, and is as slow to leave it as
/// stock clients can be. It waits 30 seconds for a response, requests metadata only after a
/// failure, and requests it from the same broker for as long as that broker responds.
///
/// @param <Q> the request
/// @param <R> the response
final class StickyClient<Q extends Message, R extends Message> {
    static final int REQUEST_TIMEOUT_MS = 30_000;

    private static final long BACKOFF_MS = 100;

    private final SimCluster cluster;
    private final String topic;
    private final Call<Q, R> call;
    private final TaskQueue loop;
    private final PeerChannels channels;
    private final SplittableRandom random;
    private final Map<Integer, Long> servedMs = new HashMap<>();
    private int metadataSource;

    record Call<Q extends Message, R extends Message>(
            String name, Api<Q, R> api, Supplier<Q> request, Predicate<R> isSuccess) {}

    /// Starts sending to the leader of partition 0.
    StickyClient(SimCluster cluster, String topic, int bootstrapId, Call<Q, R> call) {
        SimMachine machine = cluster.newClientMachine();
        SimProcess process = machine.start();
        this.cluster = cluster;
        this.topic = topic;
        this.call = call;
        this.loop = process.queue("client", Integer.MAX_VALUE);
        this.channels =
                new PeerChannels(machine.host().peers(process, List.of(loop)), machine.clock(), 0);
        this.random = cluster.newRandom();
        this.metadataSource = bootstrapId;
        loop.execute(this::findLeader);
    }

    /// Returns the time of the latest successful response of a broker, or 0.
    long servedMs(int brokerId) {
        return servedMs.getOrDefault(brokerId, 0L);
    }

    boolean wasServedByOtherThan(int brokerId) {
        return servedMs.keySet().stream().anyMatch(id -> id != brokerId);
    }

    private void findLeader() {
        channel(metadataSource)
                .send(
                        Apis.METADATA,
                        _ ->
                                new MetadataRequest()
                                        .topics(
                                                List.of(
                                                        new MetadataRequest.MetadataRequestTopic()
                                                                .name(topic))),
                        REQUEST_TIMEOUT_MS,
                        outcome -> {
                            int leader = -1;
                            if (outcome
                                    instanceof
                                    PeerOutcome.Responded<MetadataResponse>(var response, _)) {
                                leader =
                                        response.topics()
                                                .getFirst()
                                                .partitions()
                                                .getFirst()
                                                .leaderId();
                            } else {
                                List<Integer> brokers = cluster.setup.layout.brokerIds();
                                metadataSource = brokers.get(random.nextInt(brokers.size()));
                            }
                            continueWith(leader);
                        });
    }

    private void send(int leader) {
        channel(leader)
                .send(
                        call.api(),
                        _ -> call.request().get(),
                        REQUEST_TIMEOUT_MS,
                        outcome -> {
                            boolean isServed =
                                    outcome instanceof PeerOutcome.Responded<R> responded
                                            && call.isSuccess().test(responded.response());
                            if (isServed) {
                                servedMs.put(leader, cluster.clock.monotonicMs());
                            }
                            continueWith(isServed ? leader : -1);
                        });
    }

    private void continueWith(int leader) {
        loop.schedule(BACKOFF_MS, leader < 0 ? this::findLeader : () -> send(leader));
    }

    private PeerChannel channel(int brokerId) {
        return channels.channel("client", ClusterPlan.brokerAddress(brokerId));
    }

    @Override
    public String toString() {
        return call.name();
    }
}
