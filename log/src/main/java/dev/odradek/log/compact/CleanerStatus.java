package dev.odradek.log.compact;

import java.util.Collection;
import java.util.List;

/// A snapshot of the cleaner's state, for metrics.
///
/// @param last the statistics of the last completed compaction run of each cleaner thread
/// @param dirtyRatioMax the highest dirty ratio when a log was last selected
/// @param overdueMsMax the longest time by which any record exceeded `max.compaction.lag.ms` when a
///   log was last selected
/// @param msSinceLastRun the time since the cleaner last looked for a log to clean
/// @param uncleanable the logs marked as uncleanable
public record CleanerStatus(
        List<CleaningStats> last,
        double dirtyRatioMax,
        long overdueMsMax,
        long msSinceLastRun,
        Collection<UncleanableLog> uncleanable) {
    public CleanerStatus {
        last = List.copyOf(last);
        uncleanable = List.copyOf(uncleanable);
    }

    /// Returns the highest offset map utilization, in percent.
    public int bufferUtilizationPercentMax() {
        return (int)
                (100 * last.stream().mapToDouble(CleaningStats::bufferUtilization).max().orElse(0));
    }

    /// Returns the bytes written as a percentage of the bytes read.
    public int recopyPercent() {
        long read =
                last.stream().mapToLong(stats -> stats.scannedBytes() + stats.readBytes()).sum();
        long written = last.stream().mapToLong(CleaningStats::writtenBytes).sum();
        return (int) (100.0 * written / Math.max(1, read));
    }

    /// Returns the duration of the longest compaction run, in seconds.
    public int cleanSecondsMax() {
        return (int) (last.stream().mapToLong(CleaningStats::elapsedMs).max().orElse(0) / 1000);
    }
}
