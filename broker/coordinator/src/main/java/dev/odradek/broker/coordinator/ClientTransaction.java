package dev.odradek.broker.coordinator;

/// A transaction as identified by the client that writes in it.
public record ClientTransaction(
        String transactionalId, long producerId, short producerEpoch, TransactionSupport support) {
    /// Returns whether partition leaders add their partitions to the transaction on the client's
    /// behalf.
    public boolean brokerAddsPartitions() {
        return support == TransactionSupport.BROKER_ADDS_PARTITIONS;
    }
}
