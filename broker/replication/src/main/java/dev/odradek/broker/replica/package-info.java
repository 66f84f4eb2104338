/// The replicas on this broker: fetchers replicate partitions from their leaders
/// (`ReplicaFetchers`), and leaders propose ISR changes to the controller (`AlterPartitionSender`).
/// Start with `ReplicationPart`, which assembles both. `PartitionIoPart` assembles the components
/// through which requests append to and read from partitions.
///
/// The subpackage `local` applies cluster metadata to the replicas: it creates, moves and deletes
/// their logs.
///
/// Thread safety: a fetcher is confined to the event loop of its channel, and truncation runs on
/// worker threads. `ReplicaFetchers` and `AlterPartitionSender` each name their owner in
/// `@OwnedBy`.
@NullMarked
package dev.odradek.broker.replica;

import org.jspecify.annotations.NullMarked;
