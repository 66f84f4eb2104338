/// The shard framework shared by all coordinator types. It has no log, clock or thread of its own.
/// The records of an internal topic partition are replayed into a
/// [dev.odradek.groups.shard.CoordinatorShard], and a table of
/// [dev.odradek.groups.shard.CoordinatorOperation]s defines the requests that it serves. The
/// outcome of each operation is collected in a [dev.odradek.groups.shard.CoordinatorResult], and
/// [dev.odradek.groups.shard.ShardCore] defers the responses until the records that they depend on
/// are committed. Reads see only committed state, through the shard's
/// [dev.odradek.groups.shard.UndoLog]. The broker's coordinator runtime appends the records,
/// notifies the shard of commits and runs its timers.
///
/// Files: none; the records belong to the internal topic's partition.
///
/// Threads: none of its own; a shard is not thread-safe and is used only on the coordinator's task
/// queue.
@NullMarked
package dev.odradek.groups.shard;

import org.jspecify.annotations.NullMarked;
