/// Log recovery: decides what to trust when a log is opened, and rereads as little as possible.
/// Handles interrupted deletions and swaps, missing indexes, torn tails, producer state and leader
/// epochs.
///
/// [CrashWindow] says which segments a crash may have torn, [CutSurvey] collects the evidence in
/// them, [RecoveryRules] and [LogStart] decide, and [LogRecovery] applies the result.
///
/// Each log is recovered by one worker thread, before any other thread can see it.
@NullMarked
package dev.odradek.log.recover;

import org.jspecify.annotations.NullMarked;
