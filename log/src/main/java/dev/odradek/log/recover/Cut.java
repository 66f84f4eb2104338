package dev.odradek.log.recover;

import java.nio.file.Path;

/// The place at which recovery is about to truncate a log, because invalid bytes or an offset gap
/// follow.
///
/// @param position the position in `file` after the last valid batch
/// @param invalidBytes the number of bytes from `position` to the end of the file
/// @param offset the offset after the last valid batch
/// @param nextBaseOffset the base offset of the next segment, or `Long.MAX_VALUE`
/// @param savesBytes whether the removed bytes are copied to a `.damaged` file, because they may be
///   more than an incomplete last write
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
