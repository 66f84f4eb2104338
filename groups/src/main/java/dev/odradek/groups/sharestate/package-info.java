/// The share coordinator, which stores the state of the partitions that share groups consume.
///
/// Files: none directly; the coordinator runtime writes a shard's records to `__share_group_state`.
///
/// Threads: a shard is not thread-safe and is used only on the coordinator's task queue.
@NullMarked
package dev.odradek.groups.sharestate;

import org.jspecify.annotations.NullMarked;
