/// Applies cluster metadata to the replicas on this broker: creates, moves and deletes their logs,
/// and reports their directories to the controller. Start with `ReplicaApplier`.
@NullMarked
package dev.odradek.broker.replica.local;

import org.jspecify.annotations.NullMarked;
