package dev.odradek.balance;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;

/// A replica that is moving between two log directories of its broker. Unlike a reassignment, such
/// a move does not appear in the metadata image until it has almost finished.
///
/// @param isOrdered whether the balancer ordered the move, rather than an operator
/// @param remainingBytes the estimated number of bytes still to copy, or -1 if the broker has not
///   reported the move yet
public record RunningDirectoryMove(
        PartitionId partition,
        int brokerId,
        Uuid from,
        Uuid to,
        boolean isOrdered,
        long remainingBytes) {}
