package dev.odradek.groups.shard;

import java.util.function.LongConsumer;

/// The services that the coordinator runtime provides to a shard.
///
/// @param undo the undo log in which the shard records its changes
/// @param leaderEpoch the leader epoch of the shard's partition, by which other components
///   recognize a stale coordinator
/// @param executor lets the shard continue after an asynchronous call
/// @param discard deletes the records below an offset; the records that supersede them must be
///   committed
public record ShardContext(
        UndoLog undo, int leaderEpoch, ShardExecutor executor, LongConsumer discard) {}
