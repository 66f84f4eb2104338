/// The share coordinator, which stores the state of the partitions that share groups consume.
///
/// Files: records of `__share_group_state`, written through the shard's owner.
///
/// Threads: the shard's owner.
@NullMarked
package dev.odradek.groups.sharestate;

import org.jspecify.annotations.NullMarked;
