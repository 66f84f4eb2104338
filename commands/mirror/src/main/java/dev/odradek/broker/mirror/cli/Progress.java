package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.copy.CopyProgress;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The progress of a copier at one moment.
///
/// @param timeMs a monotonic time
/// @param uncopiedTopics the topics that are missing from `partitions`, such as halted ones
record Progress(
        long timeMs,
        long copiedBytes,
        Map<TopicPartition, CopyProgress> partitions,
        Set<String> uncopiedTopics) {
    /// Returns the offsets that remain to be copied, or null if any partition's are unknown.
    static @Nullable Long lag(Collection<CopyProgress> partitions) {
        // Without partitions the lag is unknown, not 0: a copier that has not found its topics yet
        // must not look finished.
        return partitions.isEmpty() || partitions.stream().anyMatch(each -> each.lag() < 0)
                ? null
                : partitions.stream().mapToLong(CopyProgress::lag).sum();
    }

    /// Returns the lag of all topics, or null if any is unknown.
    private @Nullable Long lag() {
        return uncopiedTopics.isEmpty() ? lag(partitions.values()) : null;
    }

    /// Estimates the time to catch up from how fast the lag shrinks, since the source may grow too.
    /// Returns null if it does not shrink.
    @Nullable Long remainingSeconds(Progress earlier) {
        Long lag = lag();
        Long before = earlier.lag();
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
        Long lag = lag();
        Long seconds = remainingSeconds(earlier);
        long rate = Math.round((copiedBytes - earlier.copiedBytes) / secondsSince(earlier));
        String time =
                seconds == null
                        ? "unknown"
                        : "%d:%02d:%02d".formatted(seconds / 3600, seconds / 60 % 60, seconds % 60);
        long knownLag = sum(each -> Math.max(0, each.lag()));
        long blocked = sum(each -> each.obstacle() == null ? 0 : 1);
        long skipped = sum(CopyProgress::skippedRecords);
        String left =
                lag == null && knownLag > 0
                        ? "unknown (at least " + knownLag + ")"
                        : Output.orUnknown(lag);
        output.print(
                "progress",
                "Partitions: %s, copied: %s at %.1f MB/s, records left: %s, time left: %s"
                                .formatted(
                                        partitions.size(),
                                        Output.size(copiedBytes),
                                        rate / 1e6,
                                        left,
                                        time)
                        + ifAny("blocked partitions", blocked)
                        + ifAny("topics not copied", uncopiedTopics.size())
                        + ifAny("records skipped", skipped),
                json ->
                        json.field("partitions", partitions.size())
                                .field("copiedBytes", copiedBytes)
                                .field("bytesPerSecond", rate)
                                .field("lagRecords", lag)
                                .field("remainingSeconds", seconds)
                                .field("blockedPartitions", blocked)
                                .field("uncopiedTopics", uncopiedTopics.size())
                                .field("skippedRecords", skipped));
    }

    private long sum(ToLongFunction<CopyProgress> measure) {
        return partitions.values().stream().mapToLong(measure).sum();
    }

    private static String ifAny(String label, long count) {
        return count == 0 ? "" : ", " + label + ": " + count;
    }
}
