package dev.odradek.balance;

/// The space of the volume that holds a log directory. Directories on one volume have the same
/// figures, which must not be added up.
///
/// @param usedBytes includes files that do not belong to the broker
/// @param volume equal for the directories of a broker that share a volume
public record DirectoryLoad(String path, long capacityBytes, long usedBytes, int volume) {}
