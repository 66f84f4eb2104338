/// Log recovery: decides what to trust when a log is opened, and rereads as little as possible.
/// Handles interrupted deletions and swaps, missing indexes, torn tails, producer state and leader
/// epochs.
///
/// Each log is recovered by one worker thread, before any other thread can see it.
@NullMarked
package dev.odradek.log.recover;

import org.jspecify.annotations.NullMarked;
