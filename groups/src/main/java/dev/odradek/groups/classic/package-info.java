/// The classic group protocol: members join, the leader computes the assignment, and all members
/// receive their part through SyncGroup and keep it by sending heartbeats. Assignments are opaque
/// here, so consumers, Connect workers and schema registries are treated alike.
///
/// Files: records of type 2 (GroupMetadata) in `__consumer_offsets`.
///
/// Threads: not thread-safe; used only on the coordinator's task queue.
@NullMarked
package dev.odradek.groups.classic;

import org.jspecify.annotations.NullMarked;
