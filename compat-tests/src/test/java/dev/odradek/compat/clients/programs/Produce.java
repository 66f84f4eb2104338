package dev.odradek.compat.clients.programs;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Produces numbered 100-byte records, record `n` to partition `n % partitions`, and waits until
/// all are acknowledged.
///
/// Takes `topic`, `from`, `count` and `partitions` in addition to the producer's properties.
public final class Produce implements Function<Properties, Map<String, String>> {
    /// Bytes of a record's value.
    public static final int VALUE_BYTES = 100;

    @Override
    public Map<String, String> apply(Properties task) {
        String topic = task.getProperty("topic");
        long from = Long.parseLong(task.getProperty("from"));
        long count = Long.parseLong(task.getProperty("count"));
        int partitions = Integer.parseInt(task.getProperty("partitions"));
        var failure = new AtomicReference<@Nullable Exception>();
        Properties clientProperties = new Properties();
        clientProperties.putAll(task);
        for (String name : new String[] {"topic", "from", "count", "partitions"}) {
            clientProperties.remove(name);
        }
        try (var producer =
                new KafkaProducer<byte[], byte[]>(
                        clientProperties, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (long n = from; n < from + count; n++) {
                var unused =
                        producer.send(
                                numbered(topic, partitions, n),
                                (metadata, error) -> {
                                    if (error != null) {
                                        failure.set(error);
                                    }
                                });
            }
            producer.flush();
        }
        Exception first = failure.get();
        if (first != null) {
            throw new IllegalStateException("a send failed: " + first, first);
        }
        return Map.of("acknowledged", Long.toString(count));
    }

    @SuppressWarnings("NullAway") // the client accepts a null key, but is not annotated
    private static ProducerRecord<byte[], byte[]> numbered(String topic, int partitions, long n) {
        return new ProducerRecord<>(topic, (int) (n % partitions), null, value(n));
    }

    /// Returns the value of record `n`: its number, followed by moderately compressible letters.
    public static byte[] value(long n) {
        var text = new StringBuilder(VALUE_BYTES).append(n).append(' ');
        long mixed = n;
        while (text.length() < VALUE_BYTES) {
            mixed = mixed * 6364136223846793005L + 1442695040888963407L;
            text.append((char) ('a' + (mixed >>> 60)));
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }
}
