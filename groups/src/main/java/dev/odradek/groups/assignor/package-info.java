/// The server-side assignors of consumer groups. For the same group they produce the same
/// assignment as Kafka's assignors, down to hash table iteration order, so a group can move between
/// a Kafka coordinator and this one without partitions changing owner.
///
/// Files: none.
///
/// Threads: none; stateless.
@NullMarked
package dev.odradek.groups.assignor;

import org.jspecify.annotations.NullMarked;
