/// Finds damaged segments, and repairs them from other replicas. The work of each log directory
/// runs on its own workers, one task at a time.
///
/// ```
///   Scrubber --------+
///   RepeatedReads ---+--> marks a segment --> DirectoryRepairs --> RepairAttempt
///   any reader ------+
///
///   RepairAttempt --> SegmentPatching, for each segment --+--> PatchDownload --> a broker, or
///                 --> LogCopying, for a compacted log ----+                      remote storage
/// ```
///
/// [dev.odradek.log.LogRepair] has the states of a segment, and changes the files.
@NullMarked
package dev.odradek.broker.repair;

import org.jspecify.annotations.NullMarked;
