package dev.odradek.log.compact;

import dev.odradek.log.segment.SegmentConfig;

/// The topic configs that apply to cleaning.
///
/// @param deletes whether `cleanup.policy` also includes `delete`
/// @param decompressedBytesMax the maximum decompressed size of the records in one batch
/// @param recordBytesMax `max.decompressed.message.bytes`; a log with a larger compressed record is
///   not cleaned
public record CleanRules(
        CompactionConfig compaction,
        boolean deletes,
        SegmentConfig segments,
        long decompressedBytesMax,
        int recordBytesMax) {}
