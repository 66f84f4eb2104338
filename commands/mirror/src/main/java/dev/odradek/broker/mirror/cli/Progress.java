package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.copy.CopyProgress;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The progress of a copier at one moment.
///
/// @param timeMs a monotonic time
record Progress(long timeMs, long copiedBytes, Map<TopicPartition, CopyProgress> partitions) {
    /// Returns the offsets that remain to be copied, or null if any partition's are unknown.
    static @Nullable Long lag(Collection<CopyProgress> partitions) {
        // Without partitions the lag is unknown, not 0: a copier that has not found its topics yet
        // must not look finished.
        return partitions.isEmpty() || partitions.stream().anyMatch(each -> each.lag() < 0)
                ? null
                : partitions.stream().mapToLong(CopyProgress::lag).sum();
    }

    /// Estimates the time to catch up from how fast the lag shrinks, since the source may grow too.
    /// Returns null if it does not shrink.
    @Nullable Long remainingSeconds(Progress earlier) {
        Long lag = lag(partitions.values());
        Long before = lag(earlier.partitions.values());
        if (lag == null || lag == 0) {
            return lag;
        }
        return before == null || before <= lag
                ? null
                : (long) Math.ceil(secondsSince(earlier) * lag / (before - lag));
    }

    private double secondsSince(Progress earlier) {
        return (timeMs - earlier.timeMs) / 1e3;
    }

    void print(Progress earlier, Output output) {
        Long lag = lag(partitions.values());
        Long seconds = remainingSeconds(earlier);
        long rate = Math.round((copiedBytes - earlier.copiedBytes) / secondsSince(earlier));
        String time =
                seconds == null
                        ? "unknown"
                        : "%d:%02d:%02d".formatted(seconds / 3600, seconds / 60 % 60, seconds % 60);
        output.print(
                "progress",
                "Partitions: %s, copied: %s at %.1f MB/s, records left: %s, time left: %s"
                        .formatted(
                                partitions.size(),
                                Output.size(copiedBytes),
                                rate / 1e6,
                                Output.orUnknown(lag),
                                time),
                json ->
                        json.field("partitions", partitions.size())
                                .field("copiedBytes", copiedBytes)
                                .field("bytesPerSecond", rate)
                                .field("lagRecords", lag)
                                .field("remainingSeconds", seconds));
    }
}
