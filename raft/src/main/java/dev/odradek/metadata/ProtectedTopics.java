package dev.odradek.metadata;

import java.util.List;

/// The topics that can be neither deleted nor emptied.
///
/// @param entries names, or prefixes that end with `*`
public record ProtectedTopics(List<String> entries) {
    public static final String CONFIG = "odradek.protected.topics";

    public boolean contains(String topic) {
        return entries.stream()
                .anyMatch(entry ->
                        entry.endsWith("*")
                                ? topic.startsWith(entry.substring(0, entry.length() - 1))
                                : topic.equals(entry));
    }

    /// Returns the message that rejects an action, such as "delete".
    public static String rejection(String action, String topic) {
        return "Cannot %s topic %s, because it is protected. To do it anyway, first remove it from the cluster-wide config %s."
                .formatted(action, topic, CONFIG);
    }
}
