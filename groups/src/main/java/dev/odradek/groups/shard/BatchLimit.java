package dev.odradek.groups.shard;

import dev.odradek.wire.codec.Message;
import java.util.List;

/// The size limit of a batch in a shard's log. It is consulted for every operation because the
/// topic's config can change at any time.
@FunctionalInterface
public interface BatchLimit {
    /// Returns whether the records certainly fit into one batch, using a cheap estimate.
    boolean surelyFits(List<EncodedRecord> records);

    /// Returns whether records that must stay together fit into one batch. An implementation may
    /// measure their exact size, and is responsible for reporting records that do not fit.
    ///
    /// @param firstKey the key of the first record, which names the group, transaction or partition
    default boolean admits(Message firstKey, List<EncodedRecord> records) {
        return surelyFits(records);
    }

    /// Returns a fixed limit on the total size of keys and values.
    static BatchLimit ofBytes(int maxBytes) {
        return records -> records.stream().mapToLong(EncodedRecord::sizeBytes).sum() <= maxBytes;
    }
}
