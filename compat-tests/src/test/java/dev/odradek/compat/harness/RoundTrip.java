package dev.odradek.compat.harness;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Produces a record with the stock client and reads the topic back in a new consumer group.
public final class RoundTrip {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private RoundTrip() {}

    /// Produces the last of the expected values and verifies the whole topic.
    ///
    /// @param topic the topic, which is auto-created if missing; only this method may have written
    ///   to it
    /// @param expected all values of the topic
    /// @throws AssertionError if the topic contains other values
    public static void check(String bootstrap, String topic, List<String> expected) {
        check(Clients.of(bootstrap), topic, expected);
    }

    public static void check(Clients clients, String topic, List<String> expected) {
        long lastOffset = produce(clients, topic, expected.getLast());
        List<String> read = consume(clients, topic, expected.size(), lastOffset);
        if (!read.equals(expected)) {
            throw new AssertionError("expected " + expected + ", read " + read);
        }
    }

    private static long produce(Clients clients, String topic, String value) {
        try (var producer = clients.with("acks", "all").producer()) {
            byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
            return producer.send(new ProducerRecord<>(topic, 0, null, bytes)).get().offset();
        } catch (ExecutionException e) {
            throw new AssertionError("the record was not acknowledged", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while producing", e);
        }
    }

    private static List<String> consume(Clients clients, String topic, int count, long lastOffset) {
        var member =
                clients.with("group.id", "readers-" + count).with("auto.offset.reset", "earliest");
        try (var consumer = member.consumer()) {
            consumer.subscribe(List.of(topic));
            return readThrough(consumer, lastOffset);
        }
    }

    /// Reads by offset and not by count, which would hide a duplicate of the last value.
    static List<String> readThrough(Consumer<byte[], byte[]> consumer, long lastOffset) {
        List<String> values = new ArrayList<>();
        var offset = new AtomicLong(-1);
        Await.within(READ_TIMEOUT)
                .showing(values::toString)
                .repeatUntil(
                        "offset " + lastOffset,
                        () -> offset.get() >= lastOffset,
                        () -> {
                            for (var record : consumer.poll(Duration.ofMillis(200))) {
                                values.add(new String(record.value(), StandardCharsets.UTF_8));
                                offset.set(record.offset());
                            }
                        });
        return values;
    }
}
