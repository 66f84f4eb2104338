package dev.odradek.groups.shard;

import dev.odradek.wire.codec.Message;
import java.util.List;

/// The size limit of a batch in a shard's log. It is consulted for every decision, since the
/// topic's settings can change at any time.
@FunctionalInterface
public interface BatchLimit {
    /// Whether the records are sure to fit into one batch, by a cheap estimate.
    boolean surelyFits(List<EncodedRecord> records);

    /// Whether records that must stay together fit into one batch. An implementation may measure
    /// them exactly, and reports those that do not fit.
    ///
    /// @param firstKey the key of the first record, which names the group, transaction or partition
    default boolean admits(Message firstKey, List<EncodedRecord> records) {
        return surelyFits(records);
    }

    /// A fixed limit on the sum of keys and values.
    static BatchLimit ofBytes(int bytesMax) {
        return records -> records.stream().mapToLong(EncodedRecord::sizeBytes).sum() <= bytesMax;
    }
}
