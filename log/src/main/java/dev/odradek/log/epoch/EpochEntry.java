package dev.odradek.log.epoch;

/// @param epoch a leader epoch, at least 0
/// @param startOffset the first offset written in that epoch
public record EpochEntry(int epoch, long startOffset) {}
