/// Hosts the shards of the `groups` module on the internal topic partitions that this node leads.
/// It loads each shard from its partition, runs its operations one at a time, writes their records
/// in batches, and sends the responses once the partition has committed them.
///
/// Files: none of its own; the internal topics' partitions, through
/// [dev.odradek.broker.coordinator.CoordinatorLog].
///
/// Threads: a few coordinator queues, each of which owns the shards of some partitions. A worker
/// thread reads the log during loading, and owns the shard until it is loaded.
@NullMarked
package dev.odradek.broker.coordinator;

import org.jspecify.annotations.NullMarked;
