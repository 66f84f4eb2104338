package dev.odradek.wire;

import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// Helpers for Metadata requests.
public final class MetadataMessages {
    private static final Comparator<MetadataRequestTopic> ORDER =
            Comparator.comparing((MetadataRequestTopic topic) -> topic.topicId())
                    .thenComparing(
                            topic -> topic.name(),
                            Comparator.nullsFirst(Comparator.naturalOrder()));

    private MetadataMessages() {}

    /// Returns the first occurrence of each topic, in order. A hash set would take quadratic time
    /// for names that a client has chosen to collide.
    public static List<MetadataRequestTopic> distinct(List<MetadataRequestTopic> topics) {
        return topics.size() <= 1
                ? topics
                : topics.stream().filter(new TreeSet<>(ORDER)::add).toList();
    }
}
