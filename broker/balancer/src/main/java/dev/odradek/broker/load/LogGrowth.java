package dev.odradek.broker.load;

import dev.odradek.broker.load.LogPoll.Offsets;
import org.jspecify.annotations.Nullable;

/// Estimates the bytes that were appended to a log from its size and offsets. The size alone is not
/// enough, because retention, tiering and compaction reduce it.
///
/// @param offsets null if they could not be listed
/// @param bytesPerRecord the record size in the last interval in which the log only grew
/// @param appendedBytes since the previous measurement; -1 in the first one, or if the log shrank
///   and offsets are missing
public record LogGrowth(
        long sizeBytes, @Nullable Offsets offsets, double bytesPerRecord, long appendedBytes) {

    public static LogGrowth first(long sizeBytes, @Nullable Offsets offsets) {
        return new LogGrowth(sizeBytes, offsets, 0, ReplicaMeter.UNKNOWN);
    }

    /// Returns the growth up to the next measurement.
    public LogGrowth next(long newSizeBytes, @Nullable Offsets now) {
        long grownBytes = newSizeBytes - sizeBytes;
        if (offsets == null || now == null) {
            long appended = grownBytes >= 0 ? grownBytes : ReplicaMeter.UNKNOWN;
            return new LogGrowth(newSizeBytes, now, bytesPerRecord, appended);
        }
        double records = (double) Math.max(0, now.end() - offsets.end());
        if (grownBytes >= 0 && now.start() == offsets.start()) {
            double recordBytes =
                    records > 0 && grownBytes > 0 ? (double) grownBytes / records : bytesPerRecord;
            return new LogGrowth(newSizeBytes, now, recordBytes, grownBytes);
        }
        // The average is too low for a compacted or tiered log, which lacks many of its offsets.
        double average = (double) newSizeBytes / (double) Math.max(1, now.end() - now.start());
        long appended = Math.round(records * Math.max(bytesPerRecord, average));
        return new LogGrowth(newSizeBytes, now, bytesPerRecord, appended);
    }
}
