package dev.odradek.balance;

/// The measured load of one replica.
///
/// @param sizeBytes the size on the local disk
/// @param bytesInPerSecond the rate at which the log grows
/// @param bytesOutPerSecond the rate at which consumers read from this replica
public record ReplicaLoad(long sizeBytes, long bytesInPerSecond, long bytesOutPerSecond) {}
