package dev.odradek.broker.plugin.kafka;

import dev.odradek.wire.codec.Uuid;

/// Converts IDs to and from Kafka's class.
final class KafkaUuids {
    private KafkaUuids() {}

    static org.apache.kafka.common.Uuid toKafka(Uuid id) {
        return new org.apache.kafka.common.Uuid(
                id.mostSignificantBits(), id.leastSignificantBits());
    }

    static Uuid fromKafka(org.apache.kafka.common.Uuid id) {
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
