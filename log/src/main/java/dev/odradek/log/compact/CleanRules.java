package dev.odradek.log.compact;

import dev.odradek.log.segment.SegmentConfig;

/// The settings of a topic that cleaning acts on.
///
/// @param deletes whether `cleanup.policy` has delete, too
/// @param decompressedBytesMax the most that the records of one batch may decompress to
/// @param recordBytesMax `max.decompressed.message.bytes`; a log with a larger compressed record is
///   not cleaned
public record CleanRules(
        CompactionConfig compaction,
        boolean deletes,
        SegmentConfig segments,
        long decompressedBytesMax,
        int recordBytesMax) {}
