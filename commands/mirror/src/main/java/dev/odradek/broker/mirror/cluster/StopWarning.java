package dev.odradek.broker.mirror.cluster;

import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Locale;

/// A difference between the clusters that a successful stop leaves, or something that it could not
/// check.
///
/// @param name the group or the topic
/// @param partitions all partitions concerned, of which `message` may list only the first; empty if
///   the warning is not about particular partitions
public record StopWarning(
        Subject subject, String name, List<TopicPartition> partitions, String message) {
    public enum Subject {
        GROUP,
        TOPIC,
        /// An expression of `--topics` or `--groups`.
        OPTION,
        /// The stop as a whole. The name is empty.
        STOP;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param text continues "Group NAME"
    public static StopWarning group(String name, List<TopicPartition> partitions, String text) {
        return new StopWarning(Subject.GROUP, name, partitions, "Group " + name + " " + text);
    }

    /// @param text continues "Topic NAME"
    public static StopWarning topic(String name, List<TopicPartition> partitions, String text) {
        return new StopWarning(Subject.TOPIC, name, partitions, "Topic " + name + " " + text);
    }

    /// @param kind `topic` or `group`
    public static StopWarning unmatched(String kind, String expression) {
        return new StopWarning(
                Subject.OPTION,
                expression,
                List.of(),
                "'%s' in --%ss matches no %s that the user may describe"
                        .formatted(expression, kind, kind));
    }

    public static StopWarning general(String message) {
        return new StopWarning(Subject.STOP, "", List.of(), message);
    }

    @Override
    public String toString() {
        return message;
    }
}
