/// The replicas on this broker: fetchers replicate partitions from their leaders
/// (`ReplicaFetchers`), and leaders propose ISR changes to the controller (`AlterPartitionSender`).
/// Start with `ReplicationPart`, which assembles both. `PartitionIoPart` assembles the appends and
/// reads that requests use.
///
/// The subpackage `local` applies cluster metadata to the replicas: it creates, moves and deletes
/// their logs.
///
/// Threads: a fetcher is owned by the event loop of its channel; truncation runs on workers; the
/// fetcher table and the sender of ISR changes have their own owners.
@NullMarked
package dev.odradek.broker.replica;

import org.jspecify.annotations.NullMarked;
