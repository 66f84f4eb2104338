package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Java producers that commit transactions.
///
/// @param producers the number of producers, each with its own transactional ID
/// @param records the number of records per transaction, sent round-robin to all partitions
/// @param interval the time between the starts of a producer's transactions; with zero, and during
///   the warm-up, they run back to back
public record Transactions(
        String name, int producers, int records, int partitions, Duration interval)
        implements Workload {
    private static final int VALUE_BYTES = 100;

    public Transactions(String name, int producers, int records, int partitions) {
        this(name, producers, records, partitions, Duration.ZERO);
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, partitions);
        var failures = new ConcurrentLinkedQueue<RuntimeException>();
        List<KafkaProducer<byte[], byte[]>> clients = new ArrayList<>();
        Histogram nanos;
        ProcessorTime spent;
        long start;
        try {
            for (int id = 0; id < producers; id++) {
                clients.add(producer(broker, name + "-" + id));
            }
            var backToBack = new Transactions(name, producers, records, partitions);
            backToBack.commitAll(clients, topic, warmUp(broker), failures);
            Settling.compile(
                    broker,
                    length ->
                            backToBack.commitAll(clients, topic, length, failures).getTotalCount()
                                    > 0);
            ProcessorTime before = broker.cpuTime();
            start = System.nanoTime();
            nanos = commitAll(clients, topic, broker.pace().measured(), failures);
            spent = broker.cpuTime().minus(before);
        } finally {
            clients.forEach(client -> client.close(Duration.ZERO));
        }
        if (!failures.isEmpty()) {
            throw new MeasurementRejectedException("a transaction failed: " + failures.element());
        }
        recordFigures(broker, name, nanos, start, spent);
        broker.delete(topic);
    }

    /// Longer than the standard warm-up, because the Java client also needs JIT compilation.
    static Duration warmUp(MeasuredBroker broker) {
        return broker.pace().warmUp().multipliedBy(3);
    }

    /// Records the commit rate since `start`, the CPU time per transaction and the latencies.
    static void recordFigures(
            MeasuredBroker broker, String work, Histogram nanos, long start, ProcessorTime spent) {
        double seconds = (System.nanoTime() - start) / 1e9;
        long commits = nanos.getTotalCount();
        broker.recordFigure(
                work, "rate", "committed", FigureUnit.COMMITS_PER_SECOND, commits / seconds);
        broker.recordFigure(
                work,
                "cpu",
                "broker CPU per transaction",
                FigureUnit.CPU_MICROS_PER_REQUEST,
                spent.work() * 1e6 / commits);
        CommonFigures.latencies(broker, work, "transaction", nanos);
    }

    static KafkaProducer<byte[], byte[]> producer(MeasuredBroker broker, String id) {
        var producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.node().bootstrap(),
                                "transactional.id",
                                id),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
        producer.initTransactions();
        return producer;
    }

    /// @return the duration of each transaction
    private Histogram commitAll(
            List<KafkaProducer<byte[], byte[]>> clients,
            Topic topic,
            Duration length,
            ConcurrentLinkedQueue<RuntimeException> failures) {
        var nanos = new ConcurrentHistogram(3);
        long end = System.nanoTime() + length.toNanos();
        List<Thread> threads =
                clients.stream()
                        .map(client ->
                                Thread.ofPlatform()
                                        .name("transactions")
                                        .start(() -> {
                                            try {
                                                commit(
                                                        client,
                                                        clients.indexOf(client),
                                                        topic,
                                                        end,
                                                        nanos);
                                            } catch (RuntimeException e) {
                                                failures.add(e);
                                            }
                                        }))
                        .toList();
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return nanos;
    }

    private void commit(
            KafkaProducer<byte[], byte[]> producer,
            int turn,
            Topic topic,
            long end,
            Histogram nanos) {
        byte[] value = new byte[VALUE_BYTES];
        // The producers take turns.
        MeasuredBroker.pause(interval.multipliedBy(turn).dividedBy(producers));
        for (long start = System.nanoTime(); start < end; ) {
            producer.beginTransaction();
            for (int record = 0; record < records; record++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        topic.name(), record % partitions, null, value));
            }
            producer.commitTransaction();
            long now = System.nanoTime();
            nanos.recordValue(now - start);
            MeasuredBroker.pause(interval.minusNanos(now - start));
            start = System.nanoTime();
        }
    }
}
