/// Consumer lag in records and in time, for the metrics and the console.
///
/// A [LagLookup] first gets the [ReadableRange] of each partition, which gives the lag in records.
/// For each position before the end, an [UnreadRecordSearch] then finds the first record that a
/// consumer would receive. Searches are cached, and read through one [ReadQueue] per log directory
/// or leader, so that a slow source delays only its own partitions.
///
/// The records are read because only their batches show markers and aborted records. Sampling end
/// offsets over time would cost work between scrapes, and would have no history after a restart.
///
/// The state belongs to one task queue. [LagSources] is the only way to disks and other brokers.
@NullMarked
package dev.odradek.broker.metrics.lag;

import org.jspecify.annotations.NullMarked;
