package dev.odradek.broker.simulation.cluster;

import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.IdempotentProducer;
import dev.odradek.broker.simulation.client.PartitionReader;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.ValueSink;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The topics that all workloads of a run share, with their idempotent producers, their consumers
/// and their operator.
public final class Topics implements Workload {

    public static final String FIRST = ClusterPlan.TOPICS.getFirst();
    public static final int PRODUCERS_MAX = 3;

    private static final int RECORDS_MAX = 5;
    private static final int IDLE_PARTITIONS = 100;
    private static final long STEADY_WRITE_GAP_MS = 3_000;

    public final History history;
    public final ClusterAdmin admin;

    /// The client of the consumers.
    public final ClusterClient readers;

    private final SimCluster cluster;
    private final Scenario scenario;
    private final SplittableRandom random;
    private final ClusterClient writers;
    private final List<Integer> partitionCounts;
    private final List<IdempotentProducer> producers = new ArrayList<>();
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<Consumer<TopicPartition>> partitionListeners = new ArrayList<>();
    private final List<ValueSink> committedSinks = new ArrayList<>();
    private long writeGapMs;
    private final Set<Map<TopicPartition, Long>> seenPositions = new HashSet<>();
    private long progressMs;
    private boolean writes = true;

    public Topics(SimCluster cluster, Scenario scenario) {
        this.cluster = cluster;
        this.scenario = scenario;
        this.random = cluster.newRandom();
        this.history = new History(cluster.durability);
        this.writers = cluster.newClient();
        this.readers = cluster.newClient();
        this.admin = cluster.newAdmin(this::onCreated);
        this.partitionCounts = drawPartitionCounts();
        // Other workloads make each record expensive, or write records of their own.
        this.writeGapMs =
                scenario.hasAny(
                                Trait.TRANSACTIONS,
                                Trait.BALANCER,
                                Trait.COMPACTION,
                                Trait.MIRROR,
                                Trait.IMPAIRMENT)
                        ? 300
                        : random.nextLong(
                                scenario.hasAny(Trait.TIERING, Trait.SLOWDOWN) ? 80 : 5, 200);
        for (int number = random.nextInt(PRODUCERS_MAX); number >= 0; number--) {
            producers.add(
                    new IdempotentProducer(
                            number, writers, history, cluster.state::isNewestLeader));
        }
    }

    private List<Integer> drawPartitionCounts() {
        if (scenario.has(Trait.BALANCER)) {
            return List.of(
                    random.nextInt(4, scenario.has(Trait.TIERING) ? 6 : 10), random.nextInt(1, 3));
        }
        if (scenario.has(Trait.SLOWDOWN)) {
            return List.of(2 * scenario.layout().brokers() + random.nextInt(2));
        }
        if (scenario.hasAny(
                Trait.TIERING,
                Trait.COMPACTION,
                Trait.MIRROR,
                Trait.FREQUENT_FAULTS,
                Trait.SHORT_RUN)) {
            return List.of(random.nextInt(1, 3));
        }
        return random.ints(1 + random.nextInt(ClusterPlan.TOPICS.size()), 1, 5).boxed().toList();
    }

    /// Returns the number of topics.
    public int count() {
        return partitionCounts.size();
    }

    /// Returns a live view of the partitions that exist.
    public List<TopicPartition> partitions() {
        return partitions;
    }

    /// Calls `listener` for each partition, at once or when it exists.
    public void onPartition(Consumer<TopicPartition> listener) {
        partitions.forEach(listener);
        partitionListeners.add(listener);
    }

    /// Passes what a `read_committed` consumer reads to `sink`.
    public void readCommitted(ValueSink sink) {
        committedSinks.add(sink);
    }

    public void write(TopicPartition partition, int count) {
        producers.getFirst().write(partition, count);
    }

    /// Waits until each partition has committed a record, which shows that all its replicas are
    /// running.
    public void awaitReady() {
        cluster.timeline.await(
                () -> cluster.state.isServing() && areCreated(), "the topics are created");
        partitions.forEach(partition -> write(partition, 1));
        cluster.timeline.await(
                () -> areWritten() && cluster.state.isInSync(), "the first records are replicated");
    }

    private boolean areCreated() {
        return ClusterPlan.TOPICS.subList(0, count()).stream()
                .allMatch(name -> partitions.contains(new TopicPartition(name, 0)));
    }

    private boolean areWritten() {
        return producers.stream().allMatch(IdempotentProducer::isDone);
    }

    @Override
    public void prepare() {
        if (scenario.has(Trait.SLOWDOWN)) {
            cluster.timeline.await(cluster.state::isServing, "all brokers can take replicas");
        }
        for (int i = 0; i < count(); i++) {
            if (scenario.has(Trait.BALANCER)) {
                admin.createTopic(
                        ClusterPlan.TOPICS.get(i),
                        Stream.generate(this::skewedReplicas)
                                .limit(partitionCounts.get(i))
                                .toList(),
                        cluster.setup.topicConfigs);
            } else {
                admin.createTopic(
                        ClusterPlan.TOPICS.get(i),
                        partitionCounts.get(i),
                        cluster.setup.topicConfigs);
            }
        }
        producers.forEach(IdempotentProducer::begin);
        if (tails()) {
            startConsumers();
        }
        if (scenario.has(Trait.SHORT_RUN)) {
            cluster.timeline.await(
                    () -> cluster.state.isServing() && areCreated(), "the topics are created");
        }
        if (scenario.has(Trait.MANY_PARTITIONS)) {
            admin.createEmptyTopic("idle", IDLE_PARTITIONS);
        }
    }

    /// Idle consumers are expensive in the minutes that a balancer takes.
    private boolean tails() {
        return !scenario.has(Trait.BALANCER) || scenario.hasAny(Trait.SHARE_GROUPS, Trait.TIERING);
    }

    private void startConsumers() {
        onPartition(partition -> {
            new PartitionReader(partition, readers, history, false, cluster.durability).read();
            committedSinks.forEach(sink ->
                    new PartitionReader(partition, readers, sink, true, cluster.durability).read());
        });
    }

    /// Ignores racks, and favors some brokers.
    private List<Integer> skewedReplicas() {
        List<Integer> candidates = new ArrayList<>(cluster.setup.initialBrokerIds());
        List<Integer> replicas = new ArrayList<>();
        while (replicas.size() < scenario.layout().replicas()) {
            replicas.add(candidates.remove(skewedIndex(candidates.size())));
        }
        return replicas;
    }

    private int skewedIndex(int size) {
        return Math.min(random.nextInt(size), random.nextInt(size));
    }

    private void onCreated(TopicPartition partition) {
        if (ClusterPlan.TOPICS.contains(partition.topic())) {
            partitions.add(partition);
            partitionListeners.forEach(listener -> listener.accept(partition));
        }
    }

    @Override
    public void begin() {
        scheduleWrite();
        if (scenario.has(Trait.TOPIC_CHANGES)) {
            admin.begin(
                    random.nextLong(
                            scenario.has(Trait.SHORT_RUN) ? 100 : 500,
                            Math.max(1_000, cluster.setup.faultsMs / 6)),
                    cluster.setup.logDirs());
        }
    }

    private void scheduleWrite() {
        writers.loop()
                .schedule(
                        random.nextLong(2 * writeGapMs),
                        () -> {
                            if (writes) {
                                writeSome();
                                scheduleWrite();
                            }
                        });
    }

    private void writeSome() {
        if (partitions.isEmpty()) {
            return;
        }
        IdempotentProducer producer = producers.get(random.nextInt(producers.size()));
        TopicPartition partition = partitions.get(skewedIndex(partitions.size()));
        if (producer.hasRoom(partition)) {
            producer.write(partition, 1 + random.nextInt(RECORDS_MAX));
        }
    }

    /// Writes so little from now on that the sizes hardly change.
    @Override
    public void end() {
        admin.end();
        writeGapMs = STEADY_WRITE_GAP_MS;
    }

    @Override
    public void finish() {
        writes = false;
        onPartition(partition -> producers.forEach(producer -> producer.write(partition, 1)));
        if (!tails()) {
            startConsumers();
        }
    }

    @Override
    public long progressMs() {
        return progressMs;
    }

    @Override
    public void checkRecovered() {
        // A reader that still advances is not stuck, however small its responses are.
        if (seenPositions.add(history.unread())) {
            progressMs = cluster.clock.monotonicMs();
        }
        admin.findAddedPartitions(cluster.state.image());
        ViolationException.check(
                areCreated() && areWritten() && history.isAllRead(),
                Timeline.PROGRESS,
                "the healed cluster has not finished writing and reading %s: %s; consumers are at %s",
                partitions,
                producers,
                history.unread());
    }

    @Override
    public void check() {
        history.check();
        cluster.events.count(ClientEvent.RECORD_ACKNOWLEDGED, history.acknowledged());
    }
}
