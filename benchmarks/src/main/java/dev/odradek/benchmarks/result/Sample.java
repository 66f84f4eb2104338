package dev.odradek.benchmarks.result;

/// The value of one figure for one peer in one round.
///
/// @param peer the key of the peer
/// @param round the round number, starting at 1
public record Sample(Figure figure, String peer, int round, double value) {}
