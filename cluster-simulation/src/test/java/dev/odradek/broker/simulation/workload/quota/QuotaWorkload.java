package dev.odradek.broker.simulation.workload.quota;

import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.pipeline.RequestBudget;
import dev.odradek.broker.pipeline.RequestPipeline;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.QuotaEntity;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.SimDevice;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.message.AlterClientQuotasRequest;
import dev.odradek.wire.message.AlterClientQuotasResponse;
import dev.odradek.wire.message.Apis;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sets, changes and removes quotas of all kinds, while greedy clients send bursts that exceed them
/// and the limits of the pipeline. In half of the runs, default quotas also throttle the clients of
/// all other workloads. `PipelineChecks`, [ProduceRateProbe] and [FetchRateProbe] have the
/// invariants.
public final class QuotaWorkload implements Workload {
    private static final long GAP_MS_MAX = 2_000;
    private static final long SESSION_MS = 5_000;
    private static final long SLOW_CALL_MS = 5;
    private static final long SLOW_DISK_MS = 200;
    private static final int BURST_MAX = 12;
    private static final int ACKS_ALL = -1;
    private static final int FETCH_BYTES_MAX = 4_000;
    private static final int FETCH_WAIT_MS_MAX = 500;
    private static final QuotaEntity DEFAULT = entity(null);

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final ClusterClient client;
    private final ClusterAdmin admin;
    private final boolean hasDefaults;
    private int temporaryTopics;
    private boolean isStopped;
    private boolean hasServedLastBurst;

    public static Factory plan(ClusterSetup setup) {
        // The default allows a burst of mutations that is as long as a run.
        setup.settings.put("controller.quota.window.num", "1");
        return (cluster, _) -> new QuotaWorkload(cluster);
    }

    private QuotaWorkload(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.newRandom();
        this.client = cluster.newClient();
        this.admin = cluster.newAdmin(_ -> {});
        this.hasDefaults = random.nextBoolean();
    }

    @Override
    public void begin() {
        admin.createTopic(GreedyRequests.PARTITION.topic(), 1);
        changeProbedQuotas();
        limitBrokers();
        for (DrawnQuota quota : DrawnQuota.values()) {
            alter(quota.clientId(), quota, quota.draw(random));
        }
        repeat(GAP_MS_MAX, this::changeQuota);
        repeat(GAP_MS_MAX, this::sendBurst);
        repeat(SESSION_MS, this::changeProbedQuotas);
        repeat(2 * SESSION_MS, this::probeProduceRate);
        repeat(2 * SESSION_MS, this::probeFetchRate);
    }

    /// @param clientId null for the default
    private static QuotaEntity entity(@Nullable String clientId) {
        return new QuotaEntity(List.of(new QuotaEntity.Part(QuotaEntity.CLIENT_ID, clientId)));
    }

    private void changeProbedQuotas() {
        double less = random.nextInt(5);
        alter(
                ProduceRateProbe.CLIENT_ID,
                DrawnQuota.PRODUCE,
                ProduceRateProbe.BYTES_PER_SECOND - less);
        alter(FetchRateProbe.CLIENT_ID, DrawnQuota.FETCH, FetchRateProbe.BYTES_PER_SECOND - less);
    }

    /// Sets quotas that any record between brokers would exceed.
    private void limitBrokers() {
        for (int id : cluster.setup.initialBrokerIds()) {
            alter(ChannelNames.DEAD_LETTERS + "-" + id, DrawnQuota.PRODUCE, 1.0);
            alter(ChannelNames.REPLICA_FETCHER + "-" + id, DrawnQuota.FETCH, 1.0);
        }
    }

    private void repeat(long gapMsMax, Runnable action) {
        client.loop()
                .schedule(
                        random.nextLong(gapMsMax),
                        () -> {
                            if (!isStopped) {
                                action.run();
                                repeat(gapMsMax, action);
                            }
                        });
    }

    private void changeQuota() {
        DrawnQuota quota = DrawnQuota.any(random);
        boolean isDefault = hasDefaults && random.nextBoolean();
        alter(
                isDefault ? null : quota.clientId(),
                quota,
                random.nextInt(5) == 0 ? null : quota.draw(random));
    }

    /// Retries until the controller has accepted the change. Only removals continue after [#end].
    ///
    /// @param clientId null for the default
    /// @param value null to remove the quota
    private void alter(@Nullable String clientId, DrawnQuota quota, @Nullable Double value) {
        if (isStopped && value != null) {
            return;
        }
        cluster.note("quota: %s of %s is %s".formatted(quota.key, clientId, value));
        var entry = new AlterClientQuotasRequest.EntryData();
        entry.entity()
                .add(
                        new AlterClientQuotasRequest.EntityData()
                                .entityType(QuotaEntity.CLIENT_ID)
                                .entityName(clientId));
        entry.ops()
                .add(
                        new AlterClientQuotasRequest.OpData()
                                .key(quota.key)
                                .value(value == null ? 0 : value)
                                .remove(value == null));
        client.send(
                client.anyBroker(),
                Apis.ALTER_CLIENT_QUOTAS,
                _ -> new AlterClientQuotasRequest().entries(List.of(entry)),
                outcome -> {
                    if (!(outcome
                                    instanceof
                                    PeerOutcome.Responded<AlterClientQuotasResponse> responded)
                            || responded.response().entries().getFirst().errorCode() != 0) {
                        client.loop()
                                .schedule(
                                        random.nextLong(GAP_MS_MAX),
                                        () -> alter(clientId, quota, value));
                    }
                });
    }

    private static boolean knowsQuota(ClusterNode broker, String clientId) {
        return broker.image().clientQuotas().containsKey(entity(clientId));
    }

    private void probeFetchRate() {
        ClusterNode leader = leader();
        var opened = new ArrayList<RawConnection>();
        for (int i = 0; i < FetchRateProbe.CONSUMERS; i++) {
            connect(
                    leader,
                    FetchRateProbe.CLIENT_ID,
                    connection -> {
                        opened.add(connection);
                        if (opened.size() == FetchRateProbe.CONSUMERS
                                && knowsQuota(leader, FetchRateProbe.CLIENT_ID)) {
                            new FetchRateProbe(client, random, cluster.setup.brokerConfig())
                                    .fetch(opened);
                        }
                    });
        }
    }

    private void probeProduceRate() {
        ClusterNode broker = anyBroker();
        connect(
                broker,
                ProduceRateProbe.CLIENT_ID,
                connection -> {
                    if (knowsQuota(broker, ProduceRateProbe.CLIENT_ID)) {
                        new ProduceRateProbe(client, connection, cluster.setup.brokerConfig())
                                .send();
                    }
                });
    }

    private void sendBurst() {
        DrawnQuota quota = DrawnQuota.any(random);
        ClusterNode leader = leader();
        connect(
                leader,
                quota.clientId(),
                connection -> {
                    if (quota == DrawnQuota.REQUEST) {
                        slowDownAppends(leader);
                    }
                    var requests =
                            new GreedyRequests(
                                    client,
                                    connection,
                                    response -> {
                                        if (response.throttleTimeMs() > 0 && !hasDefaults) {
                                            cluster.events.count(quota.throttled);
                                        }
                                    });
                    if (quota == DrawnQuota.MUTATION && !isStopped) {
                        requests.createAndDeleteTopic(
                                "greedy" + temporaryTopics++, random.nextBoolean());
                    }
                    if (random.nextInt(10) == 0) {
                        exceedOutstanding(requests);
                    }
                    boolean onlyProduces = random.nextInt(4) == 0;
                    for (int left = random.nextInt(BURST_MAX); left >= 0; left--) {
                        if (onlyProduces) {
                            requests.produce(ACKS_ALL);
                        } else {
                            sendAny(requests);
                        }
                    }
                    if (random.nextInt(3) == 0) {
                        connection.close();
                    }
                });
    }

    /// Handlers take virtual time only while they append to a slow disk.
    private void slowDownAppends(ClusterNode broker) {
        SimDevice device = broker.machine.device(Path.of("/"));
        device.slowDown(SLOW_CALL_MS, SLOW_CALL_MS);
        cluster.operator.schedule(SLOW_DISK_MS, device::speedUp);
    }

    private void sendAny(GreedyRequests requests) {
        switch (random.nextInt(7)) {
            case 0 -> requests.produceInVain(random.nextInt(3 * RequestBudget.FREE_BYTES));
            case 1, 2 ->
                    requests.fetch(
                            random.nextInt(FETCH_BYTES_MAX),
                            random.nextBoolean() ? 0 : random.nextInt(FETCH_WAIT_MS_MAX));
            case 3 -> requests.sendHeavy();
            default -> requests.produce(random.nextInt(-1, 2));
        }
    }

    /// The requests queue up behind a waiting fetch.
    private static void exceedOutstanding(GreedyRequests requests) {
        requests.sendHeavy();
        requests.fetch(1, FETCH_WAIT_MS_MAX);
        for (int i = 0; i < RequestPipeline.MAX_OUTSTANDING + BURST_MAX; i++) {
            requests.produceInVain(0);
        }
    }

    private ClusterNode leader() {
        TopicImage topic = cluster.state.image().topics().topic(GreedyRequests.PARTITION.topic());
        PartitionRegistration partition = topic == null ? null : topic.partition(0);
        return partition != null && partition.hasLeader()
                ? cluster.node(partition.leader())
                : anyBroker();
    }

    private ClusterNode anyBroker() {
        List<Integer> ids = cluster.setup.initialBrokerIds();
        return cluster.node(ids.get(random.nextInt(ids.size())));
    }

    private void connect(ClusterNode broker, String clientId, Consumer<RawConnection> onOpen) {
        var connection =
                new RawConnection(client, ClusterPlan.brokerAddress(broker.id), clientId, onOpen);
        client.loop().schedule(SESSION_MS, connection::close);
    }

    @Override
    public void end() {
        isStopped = true;
        removeDefaults();
        keepDefaultsRemoved();
    }

    /// A delayed request may set a default again.
    private void keepDefaultsRemoved() {
        cluster.operator.schedule(
                SESSION_MS,
                () -> {
                    if (cluster.state.image().clientQuotas().containsKey(DEFAULT)) {
                        removeDefaults();
                    }
                    keepDefaultsRemoved();
                });
    }

    private void removeDefaults() {
        for (DrawnQuota quota : DrawnQuota.values()) {
            alter(null, quota, null);
        }
    }

    /// A connection that has reached its limit must resume, and respond to everything.
    @Override
    public void finish() {
        if (hasServedLastBurst) {
            return;
        }
        connect(
                leader(),
                DrawnQuota.PRODUCE.clientId(),
                connection ->
                        exceedOutstanding(
                                new GreedyRequests(
                                        client,
                                        connection,
                                        _ -> hasServedLastBurst |= !connection.awaitsResponse())));
        client.loop().schedule(SESSION_MS, this::finish);
    }

    @Override
    public void checkRecovered() {

        ViolationException.check(
                hasServedLastBurst,
                Timeline.PROGRESS,
                "the healed cluster has not responded to all requests of a burst");
    }
}
