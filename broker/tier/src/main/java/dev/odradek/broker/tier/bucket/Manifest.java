package dev.odradek.broker.tier.bucket;

import dev.odradek.log.remote.IndexType;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Describes how the other two objects of a segment are encoded. Immutable.
///
/// @param indexes the ranges in the `.indexes` object. An absent index has no entry
/// @param cipher null if the segment is not encrypted
record Manifest(
        ChunkIndex chunks,
        Map<IndexType, Range> indexes,
        boolean isCompressed,
        @Nullable SegmentCipher cipher) {
    record Range(int position, int sizeBytes) {}

    /// Whether the `.log` object equals the segment.
    boolean isPlain() {
        return !isCompressed && cipher == null;
    }
}
