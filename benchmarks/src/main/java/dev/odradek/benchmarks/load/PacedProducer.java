package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// A Java producer that sends at a steady rate, in one burst per millisecond.
record PacedProducer(
        KafkaProducer<byte[], byte[]> producer,
        Topic topic,
        AtomicLong acknowledged,
        AtomicReference<@Nullable Exception> failure) {
    static final int VALUE_BYTES = 1024;

    void send(double megabytesPerSecond, Duration length) {
        double perNano = megabytesPerSecond * 1e6 / VALUE_BYTES / 1e9;
        byte[] value = new byte[VALUE_BYTES];
        long start = System.nanoTime();
        long sent = 0;
        for (long now = start; now - start < length.toNanos(); now = System.nanoTime()) {
            long due = (long) ((now - start) * perNano);
            for (; sent < due; sent++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(topic.name(), value),
                                (_, failed) -> {
                                    if (failed == null) {
                                        acknowledged.incrementAndGet();
                                    } else {
                                        failure.compareAndSet(null, failed);
                                    }
                                });
            }
            LockSupport.parkNanos(1_000_000);
        }
    }
}
