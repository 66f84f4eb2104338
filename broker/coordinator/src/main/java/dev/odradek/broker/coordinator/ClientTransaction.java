package dev.odradek.broker.coordinator;

/// A transaction, as the client that writes in it names it.
public record ClientTransaction(
        String transactionalId, long producerId, short producerEpoch, TransactionSupport support) {
    /// Whether its partitions are added by the brokers that it writes to.
    public boolean hasPartitionsAdded() {
        return support == TransactionSupport.HAS_PARTITIONS_ADDED;
    }
}
