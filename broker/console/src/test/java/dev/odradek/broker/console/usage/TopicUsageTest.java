package dev.odradek.broker.console.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.load.LogPoll.Offsets;
import dev.odradek.broker.replica.usage.Rates;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.broker.replica.usage.UsageReport.Remote;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class TopicUsageTest {
    private static final int ODRADEK = 1;
    private static final int KAFKA = 2;
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);
    private static final TopicImage ORDERS =
            new TopicImage(
                    "orders", Uuid.ZERO, TreePMap.from(Map.of(0, ledBy(ODRADEK), 1, ledBy(KAFKA))));

    private static PartitionRegistration ledBy(int leader) {
        List<Integer> replicas = List.of(ODRADEK, KAFKA);
        return new PartitionRegistration(
                replicas,
                List.of(Uuid.ZERO, Uuid.ZERO),
                replicas,
                List.of(),
                List.of(),
                leader,
                LeaderRecoveryState.RECOVERED,
                0,
                0,
                List.of(),
                List.of());
    }

    private static BrokerReplicas odradek() {
        var reported =
                new UsageReport.Topics(
                        Map.of("orders", new Rates(10, 20, 1, 0)),
                        Map.of(FIRST, new Remote(5000, 1), SECOND, new Remote(7000, 2)));
        var replicas = new BrokerReplicas(reported, _ -> ORDERS, 0);
        replicas.addReplica("/data", FIRST, 100);
        replicas.addReplica("/data", SECOND, 200);
        replicas.addLeader(FIRST, new Offsets(5, 12));
        return replicas.since(null);
    }

    private static BrokerReplicas kafka(long atMs, long sizeBytes, long end) {
        var replicas = new BrokerReplicas(null, _ -> ORDERS, atMs);
        replicas.addReplica("/data", FIRST, 100);
        replicas.addReplica("/data", SECOND, sizeBytes);
        replicas.addLeader(SECOND, new Offsets(0, end));
        return replicas;
    }

    private static Usage usage(Map<Integer, BrokerReplicas> brokers) {
        return new TopicUsage(new BrokerCache.Results<>(brokers, Map.of())).of(ORDERS);
    }

    @Test
    void addsEstimatedTrafficOfKafkaToReportedTraffic() {
        BrokerReplicas kafka = kafka(2000, 200, 30).since(kafka(0, 120, 22).since(null));

        assertThat(usage(Map.of(ODRADEK, odradek(), KAFKA, kafka)))
                .isEqualTo(
                        new Usage(
                                600L,
                                37L,
                                new Remote(12_000, 3),
                                new Rates(50, 20, 5, 0),
                                false,
                                true));
        assertThat(kafka.estimate().current()).isEqualTo(new Rates(40, 0, 4, 0));
    }

    @Test
    void recreatedTopicHasNoFiguresOfItsPredecessor() {
        var usage = new TopicUsage(new BrokerCache.Results<>(Map.of(ODRADEK, odradek()), Map.of()));
        var recreated = new TopicImage("orders", new Uuid(1, 2), ORDERS.partitions());
        assertThat(usage.of(ORDERS).records()).isEqualTo(7);
        assertThat(usage.withoutPredecessorOf(ORDERS).size(ODRADEK, FIRST)).isEqualTo(100);

        assertThat(usage.of(recreated)).isEqualTo(new Usage(null, null, null, null, true, false));
        assertThat(usage.withoutPredecessorOf(recreated).size(ODRADEK, FIRST)).isNull();
    }

    @Test
    void estimatesTrafficOfCompactedLogFromItsOffsets() {
        BrokerReplicas grown = kafka(2000, 200, 30).since(kafka(0, 120, 22).since(null));

        BrokerReplicas compacted = kafka(4000, 50, 38).since(grown);

        assertThat(compacted.estimate().current()).isEqualTo(new Rates(40, 0, 4, 0));
    }

    @Test
    void shrunkLogHasNoNegativeTraffic() {
        BrokerReplicas kafka = kafka(2000, 50, 3).since(kafka(0, 120, 22).since(null));

        assertThat(kafka.estimate().current()).isEqualTo(Rates.ZERO);
    }

    @Test
    void addsUpOnlyLargeClusterInTheBackground() {
        var tasks = new ArrayList<Runnable>();
        var latest = new LatestTopicUsage(tasks::add);
        Function<BrokerReplicas, Usage> shown =
                replicas ->
                        latest.of(
                                        new BrokerCache.Results<>(
                                                Map.of(KAFKA, replicas), Map.of()),
                                        List.of(ORDERS))
                                .of(ORDERS);
        BrokerReplicas large = kafka(0, 3, 0);
        for (int i = 0; i < LatestTopicUsage.INLINE_REPLICAS_MAX; i++) {
            large.addReplica("/data", new TopicPartition("other", i), 0);
        }

        assertThat(shown.apply(kafka(0, 1, 0)).sizeBytes()).isEqualTo(101);
        assertThat(shown.apply(kafka(0, 2, 0)).sizeBytes()).isEqualTo(102);
        assertThat(shown.apply(large).sizeBytes()).isEqualTo(102);
        assertThat(shown.apply(large).sizeBytes()).isEqualTo(102);
        tasks.removeFirst().run();
        assertThat(shown.apply(large).sizeBytes()).isEqualTo(103);
        assertThat(tasks).isEmpty();
    }

    @Test
    void brokerThatRejectsQueriesIsStillReachable() {
        var missing = Map.of(KAFKA, PeerUsage.NO_RESPONSE, ODRADEK, "denied the request");
        var usage = new TopicUsage(new BrokerCache.Results<>(Map.of(), missing));

        assertThat(usage.isUnreachable(KAFKA)).isTrue();
        assertThat(usage.isUnreachable(ODRADEK)).isFalse();
    }

    @Test
    void marksSumsThatLackABroker() {
        assertThat(usage(Map.of(ODRADEK, odradek())))
                .isEqualTo(
                        new Usage(
                                300L,
                                7L,
                                new Remote(12_000, 3),
                                new Rates(10, 20, 1, 0),
                                true,
                                false));
        assertThat(usage(Map.of())).isEqualTo(new Usage(null, null, null, null, true, false));
    }
}
