/// Log recovery: decides what to trust when a log is opened, and rereads as little as possible.
/// Handles interrupted deletions and swaps, missing indexes, torn tails, producer state and leader
/// epochs.
///
/// [RecoveryPlan] selects the segments to scan, and [CrashWindow] says which of them a crash may
/// have left incomplete. [CutSurvey] collects the evidence in them, [RecoveryRules] and [LogStart]
/// decide, and [LogRecovery] applies the result.
///
/// | term | meaning |
/// | --- | --- |
/// | torn write | a write that a crash has left incomplete |
/// | damage | invalid or missing data that no crash explains |
/// | cut | the truncation of a log by recovery; see [Cut] |
/// | repair | the replacement of damaged data with that of another replica, after recovery |
/// | mark | an empty file in the partition directory whose name records a fact |
/// | manifest | the summary of all logs that a clean shutdown writes; see [LogManifest] |
/// | inventory | the file that lists a log's closed, flushed segments; see [SegmentInventory] |
/// | placeholder | a one-byte `.log` file that stands for a lost segment; see [LostRecords] |
///
/// Each log is recovered by one worker thread, before any other thread can see it.
@NullMarked
package dev.odradek.log.recover;

import org.jspecify.annotations.NullMarked;
