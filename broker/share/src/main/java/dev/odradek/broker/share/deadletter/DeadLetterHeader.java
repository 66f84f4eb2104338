package dev.odradek.broker.share.deadletter;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/// The headers that the broker adds to a dead-letter record. Source: KIP-1191.
enum DeadLetterHeader {
    TOPIC("topic"),
    PARTITION("partition"),
    OFFSET("offset"),
    GROUP("group"),
    DELIVERY_COUNT("delivery.count"),
    MESSAGE("message"),
    /// Holds the [DeadLetterTrail]. Kafka does not write it.
    EARLIER_TOPICS("earlier.topics");

    private static final Set<String> KEYS =
            Arrays.stream(values())
                    .map(DeadLetterHeader::key)
                    .collect(Collectors.toUnmodifiableSet());

    private final String key;

    DeadLetterHeader(String suffix) {
        this.key = "__dlq.errors." + suffix;
    }

    String key() {
        return key;
    }

    /// Whether an original's header with this key must not be copied. It describes an earlier
    /// failure or is forged, and a reader could not distinguish it from the broker's header.
    static boolean isReserved(String key) {
        return KEYS.contains(key);
    }
}
