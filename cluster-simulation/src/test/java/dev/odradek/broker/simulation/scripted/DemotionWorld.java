package dev.odradek.broker.simulation.scripted;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.IdempotentProducer;
import dev.odradek.broker.simulation.client.PartitionReader;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.workload.balancer.PaceCheck;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.LinkQuality;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// A cluster under a light load, in which a test slows down or stalls parts of a broker. By
/// default, each broker has two log directories and a separate metadata directory.
final class DemotionWorld implements AutoCloseable {
    static final String TOPIC = "topic";
    static final int PARTITIONS = 12;
    static final Path DISK = Path.of("/disk1");

    private static final long WRITE_INTERVAL_MS = 1_000;
    private static final int RECORDS_PER_BATCH = 25;
    private static final long CHECK_MS = 100;
    private static final long TIMEOUT_MS = 60_000;

    final ClusterAdmin admin;
    private final ClusterPlan plan;
    private final SplittableRandom random;
    private final SimCluster cluster;
    private final List<TopicPartition> partitions =
            IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    private final History history = new History();
    private final ClusterClient client;
    private final IdempotentProducer producer;
    private boolean writes = true;

    /// @param overrides settings of all nodes
    DemotionWorld(
            long seed, ClusterPlan plan, MetadataVersion version, Map<String, String> overrides) {
        random = new SplittableRandom(seed);
        this.plan = plan;
        var settings = new HashMap<String, String>();
        settings.put("odradek.balancer.mode", "heal");
        settings.put("log.dirs", "/disk0," + DISK);
        settings.put("metadata.log.dir", "/metadata");
        settings.put("leader.imbalance.check.interval.seconds", "1");
        settings.putAll(overrides);
        cluster = SimCluster.started(new ClusterSetup(plan).with(settings).withOnly(version), seed);
        client = cluster.newClient();
        admin = cluster.newAdmin(_ -> {});
        producer = new IdempotentProducer(0, client, history, cluster.state::isNewestLeader);

        admin.createTopic(TOPIC, PARTITIONS);
        producer.begin();
        await("the topic is created", TIMEOUT_MS, () -> partitions(TOPIC).size() == PARTITIONS);
        write();
        runFor(15_000);
    }

    private void write() {
        if (writes) {
            producer.write(partitions.get(random.nextInt(PARTITIONS)), 1);
            client.loop().schedule(WRITE_INTERVAL_MS, this::write);
        }
    }

    /// Creates a topic that only receives the given number of small batches per partition.
    void createFilledTopic(String topic, List<List<Integer>> replicas, int batches) {
        admin.createTopic(topic, replicas);
        await("the topic is created", TIMEOUT_MS, () -> !partitions(topic).isEmpty());
        for (int i = 0; i < replicas.size() * batches; i++) {
            producer.write(new TopicPartition(topic, i % replicas.size()), RECORDS_PER_BATCH);
        }
        await("the topic is filled", TIMEOUT_MS, producer::isDone);
    }

    /// Sets the rate of all later copies, and checks it.
    void checkPace(long bytesPerSecond) {
        admin.alterCluster(
                Map.of(
                        "odradek.balancer.mode",
                        "heal",
                        "odradek.balancer.bytes.per.second",
                        Long.toString(bytesPerSecond)));
        var pace = new PaceCheck(cluster.fleet, cluster.events);
        cluster.timeline.afterEachStep(() -> pace.inspect(cluster.clock.monotonicMs()));
    }

    /// @param number from 0
    ClusterNode broker(int number) {
        return cluster.state.nodes().get(plan.brokerIds().get(number) - 1);
    }

    /// Sets the round-trip time between two brokers.
    void delay(ClusterNode one, ClusterNode other, long roundTripMs) {
        var quality = new LinkQuality(TimeUnit.MILLISECONDS.toNanos(roundTripMs) / 2, 0, 0, 0);
        cluster.network.quality(one.machine.host(), other.machine.host(), quality);
        cluster.network.quality(other.machine.host(), one.machine.host(), quality);
    }

    ClusterNode activeController() {
        return cluster.state.nodes().subList(0, plan.controllers()).stream()
                .filter(node -> requireNonNull(node.balancerStatus()).isActive())
                .findFirst()
                .orElseThrow();
    }

    /// Returns the partitions of a topic, in order.
    List<PartitionRegistration> partitions(String topic) {
        var image = cluster.state.image().topics().topic(topic);
        return image == null ? List.of() : List.copyOf(image.partitions().values());
    }

    /// Returns the indexes of the partitions of [#TOPIC] that a broker leads.
    List<Integer> led(ClusterNode broker) {
        return partitions.stream()
                .map(TopicPartition::partition)
                .filter(index -> partitions(TOPIC).get(index).leader() == broker.id)
                .toList();
    }

    /// Returns the indexes of a broker's replicas in [#DISK].
    List<Integer> onDisk(ClusterNode broker) {
        return broker.partitions().stream()
                .filter(each -> each.log().directory().startsWith(DISK))
                .map(Partition::topicPartition)
                .map(TopicPartition::partition)
                .toList();
    }

    void runFor(long ms) {
        cluster.timeline.runFor(ms);
    }

    void await(String goal, long timeoutMs, BooleanSupplier condition) {
        for (long waitedMs = 0; !condition.getAsBoolean(); waitedMs += CHECK_MS) {
            if (waitedMs >= timeoutMs) {
                throw new AssertionError(
                        "Timed out after %d ms waiting until %s".formatted(waitedMs, goal));
            }
            runFor(CHECK_MS);
        }
    }

    /// Checks that every record is acknowledged and can be read.
    void checkRecords() {
        writes = false;
        partitions.forEach(each -> new PartitionReader(each, client, history, false).read());
        await("all records are read", TIMEOUT_MS, () -> producer.isDone() && history.isAllRead());
        history.check();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
