/// Consumer groups (KIP-848): members send ConsumerGroupHeartbeat and the coordinator computes the
/// assignment.
///
/// ```
/// subscriptions, topics --> group epoch --> target assignment --> current assignments
///                           (trigger)       (desired state)       (revoke first, then assign)
/// ```
///
/// A record is applied to the in-memory state as soon as an operation writes it
/// ([ConsumerGroupStore#write]), so the rest of the operation sees the change. The undo log reverts
/// the change if the record cannot be written to the partition.
///
/// Files: records of types 3 to 8 and 16 (ConsumerGroup...) in `__consumer_offsets`.
///
/// Threads: not thread-safe; used only on the coordinator's task queue.
///
/// Source: Kafka 4.3.1 GroupMetadataManager; KIP-848, KIP-1251 (per-partition assignment epochs).
@NullMarked
package dev.odradek.groups.consumer;

import org.jspecify.annotations.NullMarked;
