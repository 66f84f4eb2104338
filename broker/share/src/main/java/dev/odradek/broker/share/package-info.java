/// Share groups on the partition leader: delivers records, locks them for the member that acquired
/// them, and applies acknowledgements (KIP-932). `ShareDeliveryPart` assembles the components, and
/// the request handlers are in `broker.request.share`.
///
/// ```
///   ShareFetchService        share sessions and delayed fetches
///     SharePartitions        one SharePartition for each group and partition
///       SharePartition       the lifecycle, and the monitor that guards:
///         InFlightRecords    the state of each record; Acquisition and Settlement change it
///         TurnQueue          which fetch reads next
///         LockTimer          the expiry of acquisition locks
///         StateWriter        writes to the share coordinator; StateLoader and StateVerifier read
///         Archiver           hands records to the `deadletter` package; Archival changes them
/// ```
///
/// Files: none. State is persisted by the share coordinators through
/// [dev.odradek.groups.sharestate.ShareStates].
///
/// Threads: a request runs on the event loop that received it. Each share-partition is guarded by
/// its own monitor.
@NullMarked
package dev.odradek.broker.share;

import org.jspecify.annotations.NullMarked;
