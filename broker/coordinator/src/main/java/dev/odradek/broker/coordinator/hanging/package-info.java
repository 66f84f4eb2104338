/// Ends or reports hanging transactions: those that are open in a partition, but not at their
/// coordinator. A power failure causes them, because it can keep the end of one log and lose the
/// end of another.
///
/// In this package, a *marker* is the control batch that commits or aborts a transaction in a
/// partition. *Epoch bumps* are those of transaction version 2 (KIP-890), in which every
/// transaction ends with a new producer epoch.
@NullMarked
package dev.odradek.broker.coordinator.hanging;

import org.jspecify.annotations.NullMarked;
