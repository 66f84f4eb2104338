/// The transaction coordinator: one [dev.odradek.groups.transaction.TransactionCoordinatorShard]
/// per partition of `__transaction_state`. A shard is a pure state machine that turns requests and
/// records into records, responses and markers.
/// [dev.odradek.groups.transaction.TransactionOperations] lists the supported requests.
///
/// ```
///            partition added           EndTxn                 all markers written
/// Empty --------------------> Ongoing --------> PrepareCommit -------------------> CompleteCommit
///                                     --------> PrepareAbort --------------------> CompleteAbort
///                              EndTxn, timeout or a new producer
/// ```
///
/// A prepared transaction always completes: the marker writes are retried, by the next coordinator
/// if necessary, until every partition has its marker.
///
/// Files: none directly; the coordinator runtime writes a shard's records to `__transaction_state`.
///
/// Threads: a shard is not thread-safe and is used only on the coordinator's task queue.
@NullMarked
package dev.odradek.groups.transaction;

import org.jspecify.annotations.NullMarked;
