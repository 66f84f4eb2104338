package dev.odradek.balance;

/// The space of the volume that holds a log directory.
///
/// @param usedBytes includes files that do not belong to the broker
public record DirectoryLoad(String path, long capacityBytes, long usedBytes) {}
