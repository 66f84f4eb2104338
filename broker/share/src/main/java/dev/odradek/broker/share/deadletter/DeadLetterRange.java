package dev.odradek.broker.share.deadletter;

/// Consecutive offsets of a share-partition, each of whose records gets one in the dead-letter
/// topic.
public record DeadLetterRange(long firstOffset, long lastOffset, int deliveryCount, Cause cause) {
    /// The reason why the records are no longer delivered.
    public enum Cause {
        REJECTED("Offset rejected by client."),
        DELIVERY_LIMIT("Offset delivery count exceeded the threshold.");

        private final String message;

        Cause(String message) {
            this.message = message;
        }

        /// Returns the value of the `__dlq.errors.message` header. It is the same as Kafka's,
        /// because consumers of the topic have no other way to distinguish the causes.
        public String message() {
            return message;
        }
    }

    DeadLetterRange withOffsets(long first, long last) {
        return new DeadLetterRange(first, last, deliveryCount, cause);
    }

    @Override
    public String toString() {
        return firstOffset == lastOffset
                ? Long.toString(firstOffset)
                : firstOffset + "-" + lastOffset;
    }
}
