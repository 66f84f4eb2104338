package dev.odradek.log.segment;

import dev.odradek.base.disk.FileStamp;

/// The state of a cleanly closed segment, which lets the next startup restore it without opening
/// its files.
///
/// @param log the [FileStamp] of the `.log` file, or [#NOT_CREATED] if the file does not exist yet
/// @param offsetEntries the number of offset index entries
/// @param lastIndexedOffset the offset of the last offset index entry, or the base offset if that
///   index is empty
/// @param timeEntries the number of time index entries
/// @param maxTimestampMs the timestamp of the last time index entry, or -1 if that index is empty
/// @param maxTimestampOffset the offset of the last time index entry, or the base offset if that
///   index is empty
/// @param abortedTransactions the number of transaction index entries
public record SegmentSummary(
        long baseOffset,
        FileStamp log,
        int offsetEntries,
        long lastIndexedOffset,
        int timeEntries,
        long maxTimestampMs,
        long maxTimestampOffset,
        int abortedTransactions) {
    /// The stamp of a file that the first append will create.
    public static final FileStamp NOT_CREATED = new FileStamp(0, 0, -1);
}
