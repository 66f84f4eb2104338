package dev.odradek.groups.shard;

/// Identifies a timer of a shard. At most one timer runs per key. Implementations are records,
/// because keys are compared by value.
public interface TimerKey {}
