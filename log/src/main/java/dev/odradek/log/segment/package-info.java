/// Log segments. [Segment] appends, finds and truncates batches, and decides when to roll; its
/// [BatchFile] and [SegmentIndexes] hold the data; [SegmentRecovery] restores it at startup.
/// [SegmentFiles] and [PartitionDirectoryName] define the file names. This package owns the `.log`
/// files.
///
/// Writers must hold the log's lock. Reads may run on any thread, without a lock.
@NullMarked
package dev.odradek.log.segment;

import org.jspecify.annotations.NullMarked;
