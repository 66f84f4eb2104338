package dev.odradek.broker.simulation;

import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Creates topics whose partitions differ in size and write rate, and whose placement ignores racks
/// and favors some brokers. Then writes and reads them.
final class BalancerWorkload {
    static final String EXCLUDED_TOPIC = "pinned";

    private static final List<String> TOPICS = List.of("topic", EXCLUDED_TOPIC);
    private static final int BATCH_RECORDS = 64;
    private static final int BATCHES_MAX = 12;
    private static final long WRITE_GAP_MS = 400;
    private static final long STEADY_WRITE_GAP_MS = 3_000;

    private final BalancerPlan plan;
    private final ClusterClient client;
    private final SplittableRandom random;
    private final History history = new History();
    private final IdempotentProducer producer;
    private final ClusterAdmin admin;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private boolean isSteady;
    private boolean writes = true;

    BalancerWorkload(
            BalancerPlan plan,
            ClusterState cluster,
            ClusterClient client,
            SplittableRandom random) {
        this.plan = plan;
        this.client = client;
        this.random = random;
        this.producer = new IdempotentProducer(0, client, history, cluster::isNewestLeader);
        this.admin =
                new ClusterAdmin(client, plan.cluster(), random.split(), true, this::onPartition);
    }

    ClusterAdmin admin() {
        return admin;
    }

    /// Returns the partitions that have records.
    List<TopicPartition> partitions() {
        return partitions;
    }

    void createTopics() {
        producer.begin();
        admin.createTopic(TOPICS.getFirst(), placement(random.nextInt(4, 10)));
        admin.createTopic(EXCLUDED_TOPIC, placement(random.nextInt(1, 3)));
    }

    private List<List<Integer>> placement(int partitionCount) {
        List<List<Integer>> placement = new ArrayList<>();
        while (placement.size() < partitionCount) {
            List<Integer> candidates = new ArrayList<>(plan.initialBrokerIds());
            List<Integer> replicas = new ArrayList<>();
            while (replicas.size() < plan.cluster().replicas()) {
                replicas.add(candidates.remove(skewedIndex(candidates.size())));
            }
            placement.add(replicas);
        }
        return placement;
    }

    private int skewedIndex(int size) {
        return Math.min(random.nextInt(size), random.nextInt(size));
    }

    private void onPartition(TopicPartition partition) {
        if (TOPICS.contains(partition.topic())) {
            partitions.add(partition);
            for (int batches = 1 + skewedIndex(BATCHES_MAX); batches > 0; batches--) {
                producer.write(partition, BATCH_RECORDS);
            }
        }
    }

    /// Whether the topics exist and have their first records.
    boolean isReady() {
        return admin.topics() >= TOPICS.size() && producer.isDone();
    }

    void begin() {
        client.loop()
                .schedule(
                        isSteady ? STEADY_WRITE_GAP_MS : random.nextLong(2 * WRITE_GAP_MS),
                        () -> {
                            TopicPartition partition =
                                    partitions.get(skewedIndex(partitions.size()));
                            if (writes) {
                                if (producer.hasRoom(partition)) {
                                    producer.write(partition, 1);
                                }
                                begin();
                            }
                        });
    }

    /// Writes so little from now on that the sizes hardly change.
    void becomeSteady() {
        isSteady = true;
    }

    /// Writes a last record to each partition, and reads all partitions from the beginning.
    void end() {
        writes = false;
        for (TopicPartition partition : partitions) {
            producer.write(partition, 1);
            new PartitionReader(partition, client, history, false).read();
        }
    }

    boolean isDone() {
        return producer.isDone() && history.isAllRead();
    }

    /// Lets the partitions that have lost all but one replica accept records again.
    void lowerMinIsr() {
        TOPICS.forEach(topic -> admin.alter(topic, Map.of("min.insync.replicas", "1")));
    }

    void check() {
        history.check();
    }

    @Override
    public String toString() {
        return producer + ", all read " + history.isAllRead();
    }
}
