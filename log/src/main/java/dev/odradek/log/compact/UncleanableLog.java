package dev.odradek.log.compact;

import dev.odradek.wire.TopicPartition;

/// A log whose compaction failed and will be retried later.
///
/// @param reason a human-readable reason
/// @param failures the number of consecutive failures
/// @param retryAtMs the time of the next retry, on the monotonic clock
public record UncleanableLog(
        TopicPartition partition, String reason, int failures, long retryAtMs) {}
