package dev.odradek.benchmarks.result;

/// A measurement that was rejected because its figures would not be comparable: there were errors,
/// records were lost, a client was saturated, or the broker did not sustain the offered load.
///
/// @param round the round number, starting at 1
/// @param reason a human-readable explanation
public record RejectedMeasurement(String work, String peer, int round, String reason) {}
