package dev.odradek.log.epoch;

/// @param epoch the largest known epoch at or below the requested one
/// @param endOffset the offset after the last record of that epoch
public record EpochEndOffset(int epoch, long endOffset) {}
