/// Log recovery: decides what to trust when a log is opened, and rereads as little as possible.
/// Handles interrupted deletions and swaps, missing indexes, torn tails, producer state and leader
/// epochs.
///
/// Threads: one worker per log, before the log is published.
@NullMarked
package dev.odradek.log.recover;

import org.jspecify.annotations.NullMarked;
