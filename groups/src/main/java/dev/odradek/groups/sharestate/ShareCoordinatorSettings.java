package dev.odradek.groups.sharestate;

/// The broker settings that apply to the share coordinator.
///
/// @param updatesPerSnapshot the number of update records between two snapshots of a share
///   partition
/// @param coldSnapshotMs the interval at which share partitions without a recent snapshot get a new
///   one
/// @param pruneMs the interval at which redundant records are pruned from the log
public record ShareCoordinatorSettings(int updatesPerSnapshot, long coldSnapshotMs, long pruneMs) {}
