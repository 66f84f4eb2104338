/// Ends or reports the transactions that are open in a partition, but not at their coordinator. A
/// power failure leaves them, because it can keep the tail of one log and lose that of another.
@NullMarked
package dev.odradek.broker.coordinator.hanging;

import org.jspecify.annotations.NullMarked;
