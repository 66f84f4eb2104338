package dev.odradek.log;

/// The thresholds at which an append starts a flush and waits for it.
///
/// @param messages `flush.messages`
/// @param ms `flush.ms`
public record FlushConfig(long messages, long ms) {
    /// Kafka's default.
    public static final FlushConfig NEVER = new FlushConfig(Long.MAX_VALUE, Long.MAX_VALUE);
}
