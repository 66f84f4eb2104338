/// The group coordinator: one [dev.odradek.groups.GroupCoordinatorShard] per partition of
/// `__consumer_offsets`. A shard is a pure state machine that turns requests and records into
/// records and responses. [dev.odradek.groups.GroupOperations] lists the supported requests.
///
/// Files: records of `__consumer_offsets`, written through the shard's owner.
///
/// Threads: the shard's owner.
@NullMarked
package dev.odradek.groups;

import org.jspecify.annotations.NullMarked;
