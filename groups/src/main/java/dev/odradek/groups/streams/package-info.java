/// Streams groups (KIP-1071), in which the coordinator assigns the tasks of a Kafka Streams
/// topology to the application's members. Members report their tasks with StreamsGroupHeartbeat and
/// receive their assignment in the response.
///
/// [dev.odradek.groups.streams.StreamsGroupHeartbeat] works on the in-memory state, and its records
/// take effect after the operation. [dev.odradek.groups.streams.TopologySetup] determines the
/// topics that a topology needs, [dev.odradek.groups.streams.StickyTaskAssignor] computes the
/// target assignment, and [dev.odradek.groups.streams.TaskReconciliation] moves a member toward it.
///
/// Files: records of `__consumer_offsets`, written through the shard's owner.
///
/// Threads: the shard's owner.
@NullMarked
package dev.odradek.groups.streams;

import org.jspecify.annotations.NullMarked;
