/// The replicas on this broker: fetchers copy partitions from their leaders (`ReplicaFetchers`),
/// and leaders propose ISR changes to the controller (`AlterPartitionSender`). Start with
/// `ReplicationPart`, which assembles both. `PartitionIoPart` assembles the appends and reads that
/// requests use.
///
/// The sub-package `local` applies cluster metadata to the replicas: it creates, moves and deletes
/// their logs.
///
/// Threads: a fetcher is owned by the loop of its channel; truncation runs on workers; the table of
/// fetchers and the sender of ISR changes have owners of their own.
@NullMarked
package dev.odradek.broker.replica;

import org.jspecify.annotations.NullMarked;
