package dev.odradek.broker.simulation.scripted;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.scripted.StickyClient.Call;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.HeartbeatRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Three controllers and three brokers with default timeouts, on the same or on separate nodes,
/// under [DoubtChecks]. One broker leads both topics, and is the group coordinator.
final class IsolationWorld implements AutoCloseable {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final String IDLE_TOPIC = "idle";
    private static final String GROUP = "g";

    final SimCluster cluster;
    final int leader;
    private final List<DoubtChecks> checks;

    IsolationWorld(SplittableRandom random, Map<String, String> settings) {
        var setup =
                new ClusterSetup(new ClusterPlan(3, random.nextBoolean(), 3, 3, 2, false, 30_000));
        setup.with(settings)
                .with(Map.of("odradek.balancer.mode", random.nextBoolean() ? "off" : "heal"));
        cluster = new SimCluster(setup, random.split());
        checks = cluster.fleet.all().stream().map(node -> new DoubtChecks(cluster, node)).toList();
        cluster.start();
        cluster.timeline.await(cluster.state::isServing, "the nodes start");
        leader = createCoordinator();
        var replicas = new ArrayList<>(setup.layout.brokerIds());
        Collections.swap(replicas, 0, replicas.indexOf(leader));
        ClusterAdmin admin = cluster.newAdmin(_ -> {});
        admin.createTopic(PARTITION.topic(), List.of(replicas));
        admin.createTopic(IDLE_TOPIC, List.of(replicas));
        cluster.timeline.await(() -> admin.topics() == 2, "the topics are created");
        cluster.timeline.runFor(1_000);
    }

    private int createCoordinator() {
        ClusterClient client = cluster.newClient();
        var request = new FindCoordinatorRequest().coordinatorKeys(List.of(GROUP));
        client.loop()
                .execute(() ->
                        client.send(
                                client.anyBroker(), Apis.FIND_COORDINATOR, _ -> request, _ -> {}));
        cluster.timeline.await(() -> offsetsPartition() != null, "the coordinator is created");
        return requireNonNull(offsetsPartition()).leader();
    }

    private @Nullable PartitionRegistration offsetsPartition() {
        return cluster.state.image().topics().partition(InternalTopics.GROUP_OFFSETS, 0);
    }

    /// Returns how often a partition has fallen into doubt.
    int doubts() {
        return checks.stream().mapToInt(DoubtChecks::doubts).sum();
    }

    /// Cuts the links between some nodes and all other nodes. Clients still reach all of them.
    void separate(Collection<Integer> side) {
        for (ClusterNode other : cluster.fleet.all()) {
            if (!side.contains(other.id)) {
                side.forEach(id -> cluster.cut(id, other.id));
            }
        }
    }

    StickyClient<?, ?> startProducer(int acks) {
        return start(
                PARTITION.topic(),
                new Call<>(
                        "the producer with acks=" + acks,
                        Apis.PRODUCE,
                        () ->
                                new ClientBatch(null, -1, (short) -1, -1, 0, 1)
                                        .request(
                                                PARTITION,
                                                topicId(PARTITION.topic()),
                                                cluster.clock.wallMs())
                                        .acks((short) acks)
                                        .timeoutMs(StickyClient.REQUEST_TIMEOUT_MS),
                        response ->
                                response.responses()
                                                .getFirst()
                                                .partitionResponses()
                                                .getFirst()
                                                .errorCode()
                                        == 0));
    }

    /// The consumer has a topic of its own, in which it waits for the first record.
    StickyClient<?, ?> startConsumer() {
        var wanted = new FetchRequest.FetchPartition().partitionMaxBytes(1_000);
        var topic =
                new FetchRequest.FetchTopic()
                        .topicId(topicId(IDLE_TOPIC))
                        .partitions(List.of(wanted));
        var request =
                new FetchRequest()
                        .maxWaitMs(500)
                        .minBytes(1)
                        .sessionEpoch(-1)
                        .topics(List.of(topic));
        return start(
                IDLE_TOPIC,
                new Call<>(
                        "the consumer",
                        Apis.FETCH,
                        () -> request,
                        response ->
                                response.responses().getFirst().partitions().getFirst().errorCode()
                                        == 0));
    }

    /// The coordinator responds to this client without a write, as it does to most heartbeats.
    StickyClient<?, ?> startGroupMember() {
        var request = new HeartbeatRequest().groupId(GROUP).memberId("unknown");
        return start(
                InternalTopics.GROUP_OFFSETS,
                new Call<>(
                        "the group member",
                        Apis.HEARTBEAT,
                        () -> request,
                        response -> response.errorCode() == ErrorCode.UNKNOWN_MEMBER_ID.code()));
    }

    private StickyClient<?, ?> start(String topic, Call<?, ?> call) {
        return new StickyClient<>(cluster, topic, leader, call);
    }

    private Uuid topicId(String topic) {
        return requireNonNull(cluster.state.image().topics().topic(topic)).id();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
