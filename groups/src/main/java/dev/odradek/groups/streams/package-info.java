/// Streams groups (KIP-1071), in which the coordinator assigns the tasks of a Kafka Streams
/// topology to the application's members. Members report their tasks with StreamsGroupHeartbeat and
/// receive their assignment in the response.
///
/// [dev.odradek.groups.streams.StreamsGroupHeartbeat] reads the in-memory state and produces
/// records, which are applied to that state only after the operation.
/// [dev.odradek.groups.streams.TopologySetup] determines the topics that a topology needs, a
/// [dev.odradek.groups.streams.TaskAssignor] computes the target assignment, and
/// [dev.odradek.groups.streams.TaskReconciliation] moves a member toward it.
///
/// [dev.odradek.groups.streams.DescriptionUpdates] and
/// [dev.odradek.groups.streams.DescriptionDeletions] keep the topology descriptions in a plug-in
/// consistent with the groups (KIP-1331).
///
/// Files: none directly; the coordinator runtime writes the records to `__consumer_offsets`.
///
/// Threads: not thread-safe; used only on the coordinator's task queue.
@NullMarked
package dev.odradek.groups.streams;

import org.jspecify.annotations.NullMarked;
