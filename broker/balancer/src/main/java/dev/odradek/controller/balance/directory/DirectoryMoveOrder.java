package dev.odradek.controller.balance.directory;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;

/// Instructs a broker to move a replica to another of its log directories. The order is void unless
/// the replica is in `from` and is not moving yet, so repeating it is harmless.
public record DirectoryMoveOrder(PartitionId partition, Uuid from, Uuid to) {}
