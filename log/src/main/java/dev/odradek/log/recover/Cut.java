package dev.odradek.log.recover;

import java.nio.file.Path;

/// The place at which recovery is about to end a log, although more bytes or segments follow.
///
/// @param position the position in `file` after the last valid batch
/// @param invalidBytes the number of bytes from there on
/// @param offset the offset after the last valid batch
/// @param nextBaseOffset the base offset of the next segment, or `Long.MAX_VALUE`
/// @param savesBytes whether the removed bytes may be more than a torn write
/// @param hasLaterRecords whether a valid batch or a segment with content follows
public record Cut(
        Path file,
        int position,
        long invalidBytes,
        long offset,
        String reason,
        long nextBaseOffset,
        boolean savesBytes,
        boolean hasLaterRecords) {}
