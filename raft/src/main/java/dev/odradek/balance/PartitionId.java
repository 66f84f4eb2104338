package dev.odradek.balance;

import dev.odradek.wire.codec.Uuid;
import java.util.Comparator;

/// Identifies a partition, even if its topic is deleted and created again with the same name.
public record PartitionId(Uuid topicId, int index) implements Comparable<PartitionId> {
    private static final Comparator<PartitionId> ORDER =
            Comparator.comparing(PartitionId::topicId).thenComparingInt(PartitionId::index);

    @Override
    public int compareTo(PartitionId other) {
        return ORDER.compare(this, other);
    }
}
