package dev.odradek.compat.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.ClientRelease;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.StockTool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sets quotas with `kafka-configs.sh` and checks their effect on stock clients.
@SuppressWarnings("NullAway.Init") // start() sets them
class QuotasIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final double BYTES_PER_SECOND = 1_000_000;

    /// Bounds on the ratio of measured rate to quota. On a busy machine clients may stay below
    /// their quota, but they must not exceed it. Apache Kafka admits a burst that fills its windows
    /// and then overcompensates.
    private static final double MIN_RATIO = KIND == Node.Kind.ODRADEK ? 0.85 : 0.3;

    private static final double MAX_RATIO = KIND == Node.Kind.ODRADEK ? 1.05 : 1.35;

    private static final int RECORD_BYTES = 10_000;
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long MEASURED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static Node node;

    @BeforeAll
    static void start() {
        node =
                Node.create(
                        "quotas",
                        Map.of(
                                "quota.window.num", "2",
                                "controller.quota.window.num", "2"));
        node.format(KIND).start(KIND);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void limit(String clientId, String quota) {
        StockTool.run(
                        "configs",
                        "--bootstrap-server",
                        node.bootstrap(),
                        "--alter",
                        "--add-config",
                        quota,
                        "--entity-type",
                        "clients",
                        "--entity-name",
                        clientId)
                .succeeded();
    }

    private static KafkaProducer<byte[], byte[]> producer(String clientId) {
        return Clients.of(node.bootstrap())
                .with("client.id", clientId)
                .with("buffer.memory", "200000")
                .producer();
    }

    /// Returns the bytes per second that arrive while `step` is repeated.
    private static double rate(Runnable step, LongAdder arrived) {
        repeatFor(WARM_UP_NANOS, step);
        long before = arrived.sum();
        long tookNanos = repeatFor(MEASURED_NANOS, step);
        return (arrived.sum() - before) * 1e9 / tookNanos;
    }

    private static long repeatFor(long nanos, Runnable step) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < nanos) {
            step.run();
        }
        return System.nanoTime() - start;
    }

    private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
        return metrics.entrySet().stream()
                .filter(entry -> entry.getKey().name().equals(name))
                .mapToDouble(entry -> (Double) entry.getValue().metricValue())
                .max()
                .orElseThrow();
    }

    @Test
    void throttlesProducerToItsByteRate() {
        limit("writer", "producer_byte_rate=1000000");
        var acknowledged = new LongAdder();
        try (var producer = producer("writer")) {
            double rate =
                    rate(
                            () -> {
                                var unused =
                                        producer.send(
                                                new ProducerRecord<>(
                                                        "written", new byte[RECORD_BYTES]),
                                                (_, failure) -> {
                                                    if (failure == null) {
                                                        acknowledged.add(RECORD_BYTES);
                                                    }
                                                });
                            },
                            acknowledged);
            assertThat(rate / BYTES_PER_SECOND).isBetween(MIN_RATIO, MAX_RATIO);
            assertThat(metric(producer.metrics(), "produce-throttle-time-max")).isPositive();
        }
    }

    @Tag("long")
    @Test
    void throttlesConsumerToItsByteRate() {
        limit("reader", "consumer_byte_rate=1000000");
        try (var producer = producer("unlimited")) {
            for (int sent = 0; sent < 5_000; sent++) {
                var unused =
                        producer.send(
                                new ProducerRecord<>("read", 0, null, new byte[RECORD_BYTES]));
            }
            producer.flush();
        }
        var read = new LongAdder();
        try (var consumer =
                Clients.of(node.bootstrap())
                        .with("client.id", "reader")
                        .with("auto.offset.reset", "earliest")
                        .consumer()) {
            consumer.assign(List.of(new TopicPartition("read", 0)));
            double rate =
                    rate(
                            () -> {
                                for (ConsumerRecord<byte[], byte[]> each :
                                        consumer.poll(Duration.ofMillis(20))) {
                                    read.add(each.value().length);
                                }
                            },
                            read);
            assertThat(rate / BYTES_PER_SECOND).isBetween(MIN_RATIO, MAX_RATIO);
            assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isPositive();
        }
    }

    /// The quota allows a burst of two partitions, and six more take six seconds.
    @Tag("long")
    @Test
    void rejectsNewClientThatExceedsMutationQuota() throws Exception {
        limit("new-admin", "controller_mutation_rate=1");
        try (Admin admin = Clients.of(node.bootstrap()).with("client.id", "new-admin").admin()) {
            admin.createTopics(List.of(new NewTopic("first", 8, (short) 1))).all().get();

            var second = List.of(new NewTopic("second", 1, (short) 1));
            assertThatThrownBy(() ->
                            admin.createTopics(
                                            second,
                                            new CreateTopicsOptions().retryOnQuotaViolation(false))
                                    .all()
                                    .get())
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOfSatisfying(
                            ThrottlingQuotaExceededException.class,
                            error -> assertThat(error.throttleTimeMs()).isBetween(1, 6_000));
            admin.createTopics(second).all().get();
        }
    }

    @Tag("long")
    @Test
    void delaysOldClientThatExceedsMutationQuota() {
        limit("old-admin", "controller_mutation_rate=1");
        var task = new Properties();
        task.setProperty("bootstrap.servers", node.bootstrap());
        task.setProperty("client.id", "old-admin");
        task.setProperty("topics", "old-first,old-second");
        task.setProperty("partitions", "5");

        Map<String, String> tookMs = ClientRelease.V2_1_1.run("CreateTopics", task);

        assertThat(Long.parseLong(tookMs.get("old-second"))).isGreaterThan(1_500);
    }
}
