package dev.odradek.log.segment;

import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The name of a partition directory:
///
/// ```
/// topic-partition                       in use
/// topic-partition.<32 hex>-delete       awaiting deletion
/// topic-partition.<32 hex>-stray        matches no replica of this broker
/// topic-partition.<32 hex>-future       a copy that will replace the log in another directory
/// ```
///
/// In `-delete` and `-stray` names, the topic is truncated to fit the name in 255 characters.
///
/// Source: Kafka 4.3.1 LocalLog.parseTopicPartitionName.
///
/// @param partition the partition, whose topic name may be truncated for a deleted or stray
///   directory
public record PartitionDirectoryName(TopicPartition partition, Purpose purpose) {
    /// The role of the directory.
    public enum Purpose {
        CURRENT(""),
        DELETE("-delete"),
        STRAY("-stray"),
        FUTURE("-future");

        private final String suffix;

        Purpose(String suffix) {
            this.suffix = suffix;
        }
    }

    private static final int NAME_CHARS_MAX = 255;
    private static final Pattern MARKED =
            Pattern.compile("(.+)-(\\d{1,10})\\.[0-9a-zA-Z_]+(-delete|-stray|-future)");

    public static String name(TopicPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }

    /// Returns a name that is made unique by the 128 random bits of `uniqueHigh` and `uniqueLow`.
    public static String name(
            TopicPartition partition, Purpose purpose, long uniqueHigh, long uniqueLow) {
        String tail =
                String.format(
                        Locale.ROOT,
                        "-%d.%016x%016x%s",
                        partition.partition(),
                        uniqueHigh,
                        uniqueLow,
                        purpose.suffix);
        String topic = partition.topic();
        if (purpose != Purpose.FUTURE) {
            topic = topic.substring(0, Math.min(topic.length(), NAME_CHARS_MAX - tail.length()));
        }
        return topic + tail;
    }

    /// Parses a directory name, or returns null if it is not the name of a partition directory.
    public static @Nullable PartitionDirectoryName parse(String directoryName) {
        for (Purpose purpose : Purpose.values()) {
            if (purpose != Purpose.CURRENT && directoryName.endsWith(purpose.suffix)) {
                Matcher marked = MARKED.matcher(directoryName);
                return marked.matches() ? of(marked.group(1), marked.group(2), purpose) : null;
            }
        }
        int dash = directoryName.lastIndexOf('-');
        return dash <= 0
                ? null
                : of(
                        directoryName.substring(0, dash),
                        directoryName.substring(dash + 1),
                        Purpose.CURRENT);
    }

    private static @Nullable PartitionDirectoryName of(
            String topic, String number, Purpose purpose) {
        try {
            int partition = Integer.parseInt(number);
            return partition < 0
                    ? null
                    // Intern the name, so that the partitions of a topic share one string.
                    : new PartitionDirectoryName(
                            new TopicPartition(topic.intern(), partition), purpose);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /// Whether a directory holds a future log.
    public static boolean isFuture(Path directory) {
        PartitionDirectoryName name = parse(String.valueOf(directory.getFileName()));
        return name != null && name.purpose == Purpose.FUTURE;
    }
}
