/// Share groups: members send ShareGroupHeartbeat and the coordinator assigns partitions to them,
/// one partition to several members if necessary.
///
/// ```
/// subscribed --> initializing --> initialized --> assigned to members
///                (the share coordinators create the share state)
/// ```
///
/// A record takes effect as soon as an operation writes it, so the rest of the operation sees it.
/// The undo log reverts it if it does not reach the log.
///
/// Files: records of types 10 to 15 (ShareGroup...) in `__consumer_offsets`.
///
/// Threads: the shard's owner.
///
/// Source: Kafka 4.3.1 GroupMetadataManager, GroupCoordinatorService; KIP-932.
@NullMarked
package dev.odradek.groups.share;

import org.jspecify.annotations.NullMarked;
