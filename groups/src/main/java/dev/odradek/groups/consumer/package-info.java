/// Consumer groups (KIP-848): members send ConsumerGroupHeartbeat and the coordinator computes the
/// assignment.
///
/// ```
/// subscriptions, topics --> group epoch --> target assignment --> current assignments
///                           (trigger)       (desired state)       (revoke first, then assign)
/// ```
///
/// A record takes effect as soon as an operation writes it ([ConsumerGroupStore#write]), so the
/// rest of the operation sees it. The undo log reverts it if it does not reach the log.
///
/// Files: records of types 3 to 8 and 16 (ConsumerGroup...) in `__consumer_offsets`.
///
/// Threads: the shard's owner.
///
/// Source: Kafka 4.3.1 GroupMetadataManager; KIP-848, KIP-1251 (per-partition assignment epochs).
@NullMarked
package dev.odradek.groups.consumer;

import org.jspecify.annotations.NullMarked;
