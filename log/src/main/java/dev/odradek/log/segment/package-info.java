/// Log segments. [Segment] appends, finds and truncates batches, and decides when to roll; its
/// [BatchFile] and [SegmentIndexes] hold the data; [SegmentRecovery] restores it at startup.
/// [SegmentFiles] and [PartitionDirectoryName] define the file names. Owns the .log files.
///
/// Threads: one writer at a time (the log's lock); reads from any thread, without a lock.
@NullMarked
package dev.odradek.log.segment;

import org.jspecify.annotations.NullMarked;
