/// The protocol by which brokers send load figures to the active controller. Start with
/// `ReportSender`; the receiver is the controller's `LoadTable`.
///
/// ```
///   LoadSample -> changes since the last one -> LoadReports -> heartbeat -> ReplicaTable
/// ```
///
/// The reports about one broker form a chain: each names the report that it builds on, and is
/// repeated until it is acknowledged. A controller that lacks that report acknowledges another
/// number, and the sender starts a new chain with all figures.
@NullMarked
package dev.odradek.balance.report;

import org.jspecify.annotations.NullMarked;
