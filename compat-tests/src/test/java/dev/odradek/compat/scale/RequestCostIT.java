package dev.odradek.compat.scale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Allocation;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// Bounds what one record costs three nodes, from the producer to a consumer, by counting instead
/// of timing. One record is in flight at a time, so it causes one Produce and three Fetch requests.
///
/// A record typically takes 3 reads, 8 writes, 8 sleeps and 26 kB. The bounds of the writes and
/// sleeps leave room for connections on different loops. Raise a bound only for a reason.
class RequestCostIT {
    private static final String TOPIC = "cost";
    private static final int PARTITIONS = 60;
    private static final int WINDOWS = 9;
    private static final int RECORDS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration IDLE = Duration.ofSeconds(5);

    private record Counts(LoopCounters loops, long allocatedBytes, long atNanos) {}

    // The counts before each window of records, before the idle window, and after it.
    private final List<Counts> counts = new ArrayList<>();

    @Test
    void replicatedRecordCostsFewCallsHandOffsAndBytes() throws Exception {
        try (Cluster cluster = Cluster.create("request-cost", Shape.combined(3), Map.of())) {
            // Without C2, the allocations do not depend on its progress.
            cluster.members()
                    .forEach(each ->
                            each.node()
                                    .environment(
                                            "KAFKA_OPTS",
                                            "-XX:ActiveProcessorCount=2 -XX:TieredStopAtLevel=1"));
            cluster.of(Node.Kind.ODRADEK).format().start();
            count(cluster);
        }

        assertThat(perRecord(each -> each.loops.reads())).as("reads").isLessThan(3.9);
        assertThat(perRecord(each -> each.loops.writes())).as("writes").isBetween(3.0, 11.0);
        assertThat(perRecord(each -> each.loops.sleeps())).as("sleeps").isBetween(1.0, 14.0);
        assertThat(perRecord(Counts::allocatedBytes)).as("allocated bytes").isBetween(1e3, 33e3);
    }

    private void count(Cluster cluster) throws Exception {
        Clients clients = Clients.of(cluster.bootstrap());
        try (var admin = clients.admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
                    .all()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        List<Long> pids =
                cluster.members().stream().map(each -> each.node().process().pid()).toList();
        try (var producer = clients.with("linger.ms", 0).producer();
                var consumer = clients.with("auto.offset.reset", "earliest").consumer();
                var first = new Allocation(pids.get(0));
                var second = new Allocation(pids.get(1));
                var third = new Allocation(pids.get(2))) {
            consumer.assign(
                    producer.partitionsFor(TOPIC).stream()
                            .map(each -> new TopicPartition(TOPIC, each.partition()))
                            .toList());
            Callable<Counts> sample =
                    () ->
                            new Counts(
                                    pids.stream()
                                            .map(LoopCounters::of)
                                            .reduce(LoopCounters.ZERO, LoopCounters::plus),
                                    first.bytes() + second.bytes() + third.bytes(),
                                    System.nanoTime());
            for (int window = 0; window <= WINDOWS; window++) {
                for (int i = 0; i < RECORDS; i++) {
                    pass(producer, consumer);
                }
                counts.add(sample.call());
            }
            assertThat(consumer.poll(IDLE)).isEmpty();
            counts.add(sample.call());
        }
    }

    private static void pass(
            KafkaProducer<byte[], byte[]> producer, KafkaConsumer<byte[], byte[]> consumer)
            throws Exception {
        producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[100]))
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(consumer.poll(TIMEOUT).count()).isOne();
    }

    /// Returns the median of the windows, less what idle nodes use in the same time. Timers add
    /// more the longer a window takes on a busy machine.
    private double perRecord(ToLongFunction<Counts> count) {
        double idleRate = (double) growth(count, WINDOWS) / growth(Counts::atNanos, WINDOWS);
        double[] windows =
                IntStream.range(0, WINDOWS)
                        .mapToDouble(i -> growth(count, i) - idleRate * growth(Counts::atNanos, i))
                        .sorted()
                        .toArray();
        return windows[WINDOWS / 2] / RECORDS;
    }

    private long growth(ToLongFunction<Counts> count, int window) {
        return count.applyAsLong(counts.get(window + 1)) - count.applyAsLong(counts.get(window));
    }
}
