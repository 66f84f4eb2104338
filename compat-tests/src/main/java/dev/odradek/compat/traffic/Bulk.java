package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Clients;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// A large number of records, written as fast as a stock producer can with acks=all. Record `n`
/// goes to partition `n % partitions`; its value starts with `n` and is incompressible.
///
/// @param records the number of records
/// @param valueBytes the size of each value
/// @param keys the number of distinct keys, or 0 for null keys
public record Bulk(String topic, int partitions, long records, int valueBytes, int keys) {
    private static final byte[] NOISE = new byte[1 << 20];
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    static {
        new SplittableRandom(2).nextBytes(NOISE);
    }

    /// Writes all records.
    ///
    /// @param producers the number of concurrent producers, which take the records in turn
    /// @return the nano time at which the last record was acknowledged
    public long write(String bootstrap, int producers) {
        var writing =
                IntStream.range(0, producers)
                        .mapToObj(first ->
                                CompletableFuture.runAsync(
                                        () -> write(bootstrap, first, producers),
                                        task -> Thread.ofPlatform().daemon().start(task)))
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(writing).join();
        return System.nanoTime();
    }

    private void write(String bootstrap, int first, int step) {
        var clients =
                Clients.of(bootstrap)
                        .with("acks", "all")
                        .with("linger.ms", "5")
                        .with("batch.size", 256 << 10)
                        .with("buffer.memory", 64L << 20)
                        .with("max.block.ms", TIMEOUT.toMillis())
                        .with("request.timeout.ms", 120_000)
                        .with("delivery.timeout.ms", Math.toIntExact(TIMEOUT.toMillis()));
        var failure = new AtomicReference<@Nullable Exception>();
        try (var producer = clients.producer()) {
            for (long number = first; number < records; number += step) {
                var unused =
                        producer.send(
                                record(number),
                                (_, error) -> {
                                    if (error != null) {
                                        failure.compareAndSet(null, error);
                                    }
                                });
            }
            producer.flush();
        }
        Exception failed = failure.get();
        if (failed != null) {
            throw new AssertionError("a record was rejected", failed);
        }
    }

    @SuppressWarnings("NullAway") // the client accepts a null key but does not annotate it
    ProducerRecord<byte[], byte[]> record(long number) {
        int from = (int) Long.remainderUnsigned(mix(number) >>> 20, NOISE.length - valueBytes);
        byte[] value = Arrays.copyOfRange(NOISE, from, from + valueBytes);
        ByteBuffer.wrap(value).putLong(number);
        byte[] key =
                keys == 0
                        ? null
                        : Integer.toString(key(number)).getBytes(StandardCharsets.US_ASCII);
        return new ProducerRecord<>(topic, (int) (number % partitions), key, value);
    }

    /// Returns the key of record `number`, from 0 (inclusive) to `keys` (exclusive).
    public int key(long number) {
        return (int) Long.remainderUnsigned(mix(number), keys);
    }

    /// The number that a value begins with.
    public static long number(byte[] value) {
        return ByteBuffer.wrap(value).getLong();
    }

    private static long mix(long number) {
        long mixed = (number + 1) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }
}
