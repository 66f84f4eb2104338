/// Share groups on the leader of a partition: delivers records, locks them for the member that
/// acquired them, and applies acknowledgements (KIP-932). `ShareDeliveryPart` assembles it, and the
/// handlers are in `broker.request.share`.
///
/// ```
///   ShareFetchService        sessions, and fetches that wait
///     SharePartitions        one SharePartition for each group and partition
///       SharePartition       the life cycle, and the monitor that guards:
///         InFlightRecords    the state of each record; Acquisition and Settlement change it
///         TurnQueue          which fetch reads next
///         LockTimer          the expiry of acquisition locks
///         StateWriter        writes to the share coordinator; StateLoader and StateVerifier read
/// ```
///
/// Files: none; state goes to the share coordinators through
/// [dev.odradek.groups.sharestate.ShareStates].
///
/// Threads: requests run on the event loop they came in on; a share-partition is guarded by its own
/// monitor.
@NullMarked
package dev.odradek.broker.share;

import org.jspecify.annotations.NullMarked;
