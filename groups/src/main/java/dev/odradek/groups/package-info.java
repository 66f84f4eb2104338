/// The group coordinator: one [dev.odradek.groups.GroupCoordinatorShard] per partition of
/// `__consumer_offsets`. A shard is a pure state machine that turns requests and records into
/// records and responses. [dev.odradek.groups.GroupOperations] lists the supported requests.
///
/// Files: none directly; the coordinator runtime writes a shard's records to `__consumer_offsets`.
///
/// Threads: a shard is not thread-safe and is used only on its coordinator's task queue.
@NullMarked
package dev.odradek.groups;

import org.jspecify.annotations.NullMarked;
