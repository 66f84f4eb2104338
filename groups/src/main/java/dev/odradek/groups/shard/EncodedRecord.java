package dev.odradek.groups.shard;

import org.jspecify.annotations.Nullable;

/// A serialized record, ready to be written. The arrays must not be modified.
///
/// @param value null for a tombstone
public record EncodedRecord(byte[] key, byte @Nullable [] value) {
    public int sizeBytes() {
        return key.length + (value == null ? 0 : value.length);
    }
}
