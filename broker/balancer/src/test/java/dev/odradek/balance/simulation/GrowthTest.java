package dev.odradek.balance.simulation;

import static dev.odradek.balance.InventedCluster.GIB;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.odradek.balance.InventedCluster;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.UsableBroker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Grows a cluster from 9 to 12 equal brokers. A quarter of the replicas must move.
@Tag("long")
class GrowthTest {
    private static final int FACTOR = 3;

    /// The load figures that the planner has.
    enum Figures {
        /// Every partition is empty and idle, so only counts differ.
        ZERO,
        EQUAL,
        SKEWED
    }

    @ParameterizedTest
    @CsvSource({
        "false,ZERO",
        "false,EQUAL",
        "false,SKEWED",
        "true,ZERO",
        "true,EQUAL",
        "true,SKEWED"
    })
    void movesLittleMoreThanAQuarterOfTheReplicas(boolean hasRacks, Figures figures)
            throws Exception {
        String[] racks = hasRacks ? new String[] {"a", "b", "c"} : new String[0];
        var cluster = new InventedCluster().addBrokers(9, racks);
        createTopics(cluster, figures, new Random(1));
        cluster.addBrokers(3, racks);

        double replicas = FACTOR * cluster.partitions().size();
        double bytes = Math.max(1, Measure.DISK.perBroker(cluster).getSum());
        double kafkaPercent = 100 * replicasMovedByKafka(cluster) / replicas;

        Copies copies = Copies.untilRest(cluster);

        double percent = 100 * copies.replicas() / replicas;
        double bytesPercent = 100 * copies.bytes() / bytes;
        System.out.printf(
                Locale.ROOT,
                "Racks %s, figures %s: moved %.1f %% of the replicas and %.1f %% of the bytes; --generate moves %.1f %%%n",
                hasRacks,
                figures,
                percent,
                bytesPercent,
                kafkaPercent);
        assertThat(percent).isLessThanOrEqualTo(28).isLessThan(kafkaPercent / 2);
        assertThat(bytesPercent).isLessThanOrEqualTo(28);
        for (Measure measure : Measure.OF_REPLICAS) {
            var loads = measure.perBroker(cluster);
            assertThat(List.of(loads.getMin(), loads.getMax()))
                    .as("%s", measure)
                    .allSatisfy(load ->
                            assertThat(load).isCloseTo(loads.getAverage(), withinPercentage(6)));
        }
    }

    /// Creates 40 topics, which Kafka's controller places.
    private static void createTopics(InventedCluster cluster, Figures figures, Random random) {
        var dice = new RandomClusters(random);
        var placer = new StripedReplicaPlacer(random);
        var describer =
                new ClusterDescriber() {
                    @Override
                    public Iterator<UsableBroker> usableBrokers() {
                        return brokers(cluster).iterator();
                    }

                    @Override
                    public org.apache.kafka.common.Uuid defaultDir(int brokerId) {
                        return DirectoryId.UNASSIGNED;
                    }
                };
        double sigma = figures == Figures.SKEWED ? 1 : 0;
        for (int topic = 0; topic < 40; topic++) {
            var spec = new PlacementSpec(0, dice.pick(List.of(3, 6, 12, 24, 50)), (short) FACTOR);
            double size = figures == Figures.ZERO ? 0 : dice.logNormal(sigma);
            double traffic = figures == Figures.ZERO ? 0 : dice.logNormal(sigma);
            for (var assignment : placer.place(spec, describer).assignments()) {
                double heat = dice.logNormal(sigma / 4);
                cluster.addPartition(
                                "topic-" + topic, assignment.replicas().toArray(Integer[]::new))
                        .size((long) (heat * size * GIB / 4))
                        .traffic((long) (heat * traffic * 1e6), (long) (heat * traffic * 2e6));
            }
        }
    }

    private static List<UsableBroker> brokers(InventedCluster cluster) {
        return cluster.brokers.values().stream()
                .map(broker -> new UsableBroker(broker.id, Optional.ofNullable(broker.rack), false))
                .toList();
    }

    /// Calls the method that computes the proposal of `kafka-reassign-partitions.sh --generate`. It
    /// is private; its public caller needs a running cluster.
    private static long replicasMovedByKafka(InventedCluster cluster)
            throws ReflectiveOperationException {
        var current = new HashMap<TopicPartition, List<Integer>>();
        cluster.partitions()
                .forEach(it ->
                        current.put(new TopicPartition(it.topic, it.id.partition()), it.replicas));
        var method =
                Class.forName("org.apache.kafka.tools.reassign.ReassignPartitionsCommand")
                        .getDeclaredMethod("calculateAssignment", Map.class, List.class);
        method.setAccessible(true);
        var proposed = (Map<?, ?>) method.invoke(null, current, brokers(cluster));
        return current.entrySet().stream()
                .mapToLong(it ->
                        ((List<?>) requireNonNull(proposed.get(it.getKey())))
                                .stream().filter(id -> !it.getValue().contains(id)).count())
                .sum();
    }
}
