package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.link.DelayedNetwork;
import java.time.Duration;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Measures the throughput of one idempotent Java producer into one partition. It has five requests
/// in flight on one connection, so the result shows whether their waits for replication overlap.
public record DelayedProducer(Duration roundTrip) implements DelayedCluster.Load {
    private static final int RECORD_BYTES = 1_000;

    /// The default buffer would take many seconds to drain after each window.
    private static final int BUFFER_BYTES = 256 * 1024;

    @Override
    public String name() {
        return "delay-producer-" + roundTrip.toMillis();
    }

    @Override
    public void run(MeasuredBroker broker, DelayedNetwork network)
            throws MeasurementRejectedException {
        network.roundTrip(roundTrip);
        Topic topic = broker.createForLoad(name(), 1);
        Clients clients = Clients.of(broker.node().bootstrap()).with("buffer.memory", BUFFER_BYTES);
        try (var producer = clients.producer()) {
            long total = send(producer, topic, broker.pace().warmUp());
            for (int i = 0; i < DelayedCluster.SAMPLES; i++) {
                long startNanos = System.nanoTime();
                long records = send(producer, topic, broker.pace().measured());
                double rate = records * RECORD_BYTES * 1e3 / (System.nanoTime() - startNanos);
                broker.recordFigure(name(), "rate", "throughput", FigureUnit.MB_PER_SECOND, rate);
                total += records;
            }
            broker.checkReplicated(topic, total);
        } finally {
            broker.delete(topic);
        }
    }

    /// Sends for the given time, waits for the responses, and returns the number of records.
    private static long send(Producer<byte[], byte[]> producer, Topic topic, Duration time) {
        var record = new ProducerRecord<byte[], byte[]>(topic.name(), new byte[RECORD_BYTES]);
        long records = 0;
        for (long start = System.nanoTime(); System.nanoTime() - start < time.toNanos(); ) {
            var _ = producer.send(record);
            records++;
        }
        producer.flush();
        return records;
    }
}
