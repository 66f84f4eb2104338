package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.TopicSettings;
import org.jspecify.annotations.Nullable;

/// Checks that the remote copy lag does not exceed the local retention (KIP-1241). This broker does
/// not tier logs, but the settings that it accepts also reach the Kafka brokers of its cluster.
public final class RemoteCopyLag {
    private static final long SAME_AS_RETENTION = -2;

    private RemoteCopyLag() {}

    /// Returns the error for a change, or null if the change is valid. A conflict that existed
    /// before does not block other changes.
    public static @Nullable String validationError(TopicConfig before, TopicConfig after) {
        String conflict = conflict(after);
        return conflict == null || conflict.equals(conflict(before)) ? null : conflict;
    }

    private static @Nullable String conflict(TopicConfig topic) {
        String bySize =
                conflict(
                        topic,
                        TopicSettings.REMOTE_COPY_LAG_BYTES,
                        TopicSettings.LOCAL_RETENTION_BYTES,
                        TopicSettings.RETENTION_BYTES);
        return bySize != null
                ? bySize
                : conflict(
                        topic,
                        TopicSettings.REMOTE_COPY_LAG_MS,
                        TopicSettings.LOCAL_RETENTION_MS,
                        TopicSettings.RETENTION_MS);
    }

    private static @Nullable String conflict(
            TopicConfig topic, Setting<Long> lag, Setting<Long> local, Setting<Long> total) {
        Setting<Long> retention = topic.get(local) == SAME_AS_RETENTION ? total : local;
        long limit = topic.get(retention);
        return limit < 0 || topic.get(lag) <= limit
                ? null
                : "Invalid value %d for configuration %s: must not exceed %s=%d"
                        .formatted(topic.get(lag), lag, retention, limit);
    }
}
