package dev.odradek.groups.sharestate;

import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// Identifies a share partition: a topic partition as consumed by one share group.
public record SharePartitionKey(String groupId, Uuid topicId, int partition) {
    private static final char SEPARATOR = ':';

    /// Parses a FindCoordinator key. The group ID may contain colons, and trailing colons are
    /// ignored. Source: Kafka 4.3.1 SharePartitionKey.getInstance.
    ///
    /// @return the key, or null if the text is not of the form `group:topicId:partition`
    public static @Nullable SharePartitionKey parse(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == SEPARATOR) {
            end--;
        }
        int partitionAt = text.lastIndexOf(SEPARATOR, end - 1) + 1;
        int topicIdAt = text.lastIndexOf(SEPARATOR, partitionAt - 2) + 1;
        if (topicIdAt <= 1 || text.substring(0, topicIdAt - 1).trim().isEmpty()) {
            return null;
        }
        try {
            return new SharePartitionKey(
                    text.substring(0, topicIdAt - 1),
                    Uuid.parse(text.substring(topicIdAt, partitionAt - 1)),
                    Integer.parseInt(text.substring(partitionAt, end)));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// Returns `group:topicId:partition`, whose hash selects the partition of
    /// `__share_group_state`.
    @Override
    public String toString() {
        return groupId + SEPARATOR + topicId + SEPARATOR + partition;
    }
}
