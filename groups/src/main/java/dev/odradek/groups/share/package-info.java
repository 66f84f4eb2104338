/// Share groups: members send ShareGroupHeartbeat and the coordinator assigns partitions to them,
/// one partition to several members if necessary.
///
/// ```
/// subscribed --> initializing --> initialized --> assigned to members
///                (the share coordinators create the share state)
/// ```
///
/// A record is applied to the in-memory state as soon as an operation writes it, so the rest of the
/// operation sees the change. The undo log reverts the change if the record cannot be written to
/// the partition.
///
/// Files: records of types 10 to 15 (ShareGroup...) in `__consumer_offsets`.
///
/// Threads: not thread-safe; used only on the coordinator's task queue.
///
/// Source: Kafka 4.3.1 GroupMetadataManager, GroupCoordinatorService; KIP-932.
@NullMarked
package dev.odradek.groups.share;

import org.jspecify.annotations.NullMarked;
