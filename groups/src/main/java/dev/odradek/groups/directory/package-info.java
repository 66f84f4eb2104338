/// The directory of groups by ID, and the protocol-independent view of a group that is needed to
/// commit offsets, list groups, and delete offsets and groups.
///
/// Files: none; see `groups.shard`.
///
/// Threads: not thread-safe; used only on the coordinator's task queue.
@NullMarked
package dev.odradek.groups.directory;

import org.jspecify.annotations.NullMarked;
