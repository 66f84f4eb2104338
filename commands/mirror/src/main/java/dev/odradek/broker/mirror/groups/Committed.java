package dev.odradek.broker.mirror.groups;

/// A committed offset.
///
/// @param leaderEpoch -1 if the commit had none, like those of a copier
public record Committed(long offset, String metadata, int leaderEpoch) {}
