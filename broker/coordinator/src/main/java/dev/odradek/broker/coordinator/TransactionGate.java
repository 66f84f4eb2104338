package dev.odradek.broker.coordinator;

import dev.odradek.broker.partition.Partition;

/// Keeps the records and markers of other transactions out of a transaction that is open in a
/// partition. They can meet only after a log has lost a marker or a coordinator's state.
///
/// Only leaders consult it, so followers and log recovery accept whatever a leader has written.
/// Thread-safe, and never blocks.
public interface TransactionGate {
    /// Admits everything, as Apache Kafka does.
    TransactionGate OPEN = new TransactionGate() {};

    enum Admission {
        WRITE,
        /// The open transaction is being resolved, and the sender must retry.
        WAIT,
        /// The marker's transaction has no open records in this partition.
        SKIP
    }

    /// Whether the coordinator must confirm an open transaction before a write continues it. A
    /// coordinator that has lost records may have given its epoch to another producer.
    default boolean needsConfirmation(Partition partition, ClientTransaction writer) {
        return false;
    }

    /// Notes that the coordinator lists the partition in the writer's transaction.
    default void confirm(Partition partition, ClientTransaction writer) {}

    /// Whether a verified write must wait until the producer's open transaction is resolved.
    default boolean delaysWrite(Partition partition, ClientTransaction writer) {
        return false;
    }

    default Admission admit(Partition partition, TransactionEnd end) {
        return Admission.WRITE;
    }
}
