/// Hosts the coordinator state machines ("shards") of the `groups` module, one for each internal
/// topic partition that this node leads. It loads each shard from its partition, runs its
/// operations one at a time, writes their records in batches, and sends the responses once the
/// partition has committed the records.
///
/// This package has no files of its own. It accesses the internal topics' partitions through
/// [dev.odradek.broker.coordinator.CoordinatorLog].
///
/// Each shard is confined to one of a few coordinator task queues. During loading, a worker thread
/// reads the log and has exclusive access to the shard.
@NullMarked
package dev.odradek.broker.coordinator;

import org.jspecify.annotations.NullMarked;
