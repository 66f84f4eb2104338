package dev.odradek.compat.harness;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Creates stock clients, which the caller closes. Every setting that is not given here has Kafka's
/// default.
public record Clients(Map<String, Object> settings) {
    public Clients {
        settings = Map.copyOf(settings);
    }

    /// @param bootstrap the brokers' addresses
    public static Clients of(String bootstrap) {
        return new Clients(Map.of("bootstrap.servers", bootstrap));
    }

    /// @param bootstrap the controllers' addresses, which only an admin client can use
    public static Clients ofControllers(String bootstrap) {
        return new Clients(Map.of("bootstrap.controllers", bootstrap));
    }

    /// Returns a copy with a setting added or replaced.
    public Clients with(String name, Object value) {
        return with(Map.of(name, value));
    }

    /// Returns a copy with settings added or replaced.
    public Clients with(Map<String, ?> overrides) {
        var all = new HashMap<>(settings);
        all.putAll(overrides);
        return new Clients(all);
    }

    /// Returns a copy with another backoff for both reconnects and retries.
    public Clients withBackoffMs(int initial, int max) {
        return with("reconnect.backoff.ms", initial)
                .with("reconnect.backoff.max.ms", max)
                .with("retry.backoff.ms", initial)
                .with("retry.backoff.max.ms", max);
    }

    public Admin admin() {
        return Admin.create(settings);
    }

    public KafkaProducer<byte[], byte[]> producer() {
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public KafkaProducer<String, String> textProducer() {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    public KafkaConsumer<byte[], byte[]> consumer() {
        return new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    public KafkaConsumer<String, String> textConsumer() {
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    public KafkaShareConsumer<byte[], byte[]> shareConsumer() {
        return new KafkaShareConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    public KafkaShareConsumer<String, String> textShareConsumer() {
        return new KafkaShareConsumer<>(
                settings, new StringDeserializer(), new StringDeserializer());
    }
}
