package dev.odradek.log.compact;

import dev.odradek.log.segment.SegmentConfig;

/// The topic configs that apply to compaction.
///
/// @param deletes whether `cleanup.policy` also includes `delete`
/// @param decompressedBytesMax the maximum decompressed size of the records in one batch
/// @param recordBytesMax `max.decompressed.message.bytes`; a log is not compacted if one of its
///   compressed records decompresses to more than this
public record CleanRules(
        CompactionConfig compaction,
        boolean deletes,
        SegmentConfig segments,
        long decompressedBytesMax,
        int recordBytesMax) {}
