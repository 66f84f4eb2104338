package dev.odradek.broker.mirror.topics;

import dev.odradek.broker.mirror.cluster.TopicConfigs;

/// The replication factor of a topic, and its effective `min.insync.replicas`.
///
/// @param factor raised to 1 if it is unknown
/// @param minIsr limited to the factor, as a leader does
public record TopicReplication(int factor, int minIsr) {
    public static final String MIN_ISR = "min.insync.replicas";

    /// The advice for a mirror that is weaker than its source.
    public static final String HOW_TO_RAISE =
            "Add replicas with kafka-reassign-partitions.sh or in the console, then set min.insync.replicas with kafka-configs.sh. The copier keeps both changes";

    public TopicReplication {
        factor = Math.max(1, factor);
        minIsr = Math.clamp(minIsr, 1, factor);
    }

    public static TopicReplication of(int factor, TopicConfigs configs) {
        long minIsr = CopiedConfigs.number(configs, MIN_ISR);
        return new TopicReplication(factor, Math.clamp(minIsr, 1, Short.MAX_VALUE));
    }

    /// Returns this replication at another factor. At a lower one, the minimum ISR stays below the
    /// factor, because otherwise every restart of a broker would block writes.
    public TopicReplication withFactor(int other) {
        return new TopicReplication(other, other < factor ? Math.min(minIsr, other - 1) : minIsr);
    }

    public boolean isWeakerThan(TopicReplication other) {
        return factor < other.factor || minIsr < other.minIsr;
    }

    /// Describes both values beside those of the source topic.
    public String comparedTo(TopicReplication original) {
        return "replication factor %s and min.insync.replicas=%s instead of the source's %s and %s"
                .formatted(factor, minIsr, original.factor, original.minIsr);
    }
}
