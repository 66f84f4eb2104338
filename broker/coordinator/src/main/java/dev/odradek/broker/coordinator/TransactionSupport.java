package dev.odradek.broker.coordinator;

/// The transaction features that a client supports, derived from the version of its request.
/// Source: Kafka 4.3.1 AddPartitionsToTxnManager.TransactionSupportedOperation; KIP-890.
public enum TransactionSupport {
    /// The client adds partitions itself and does not support TRANSACTION_ABORTABLE.
    CLIENT_ADDS_PARTITIONS,
    /// The client adds partitions itself and aborts the transaction on TRANSACTION_ABORTABLE.
    SUPPORTS_ABORTABLE,
    /// The partition leader adds the partition for the client, and the producer epoch is bumped
    /// with every transaction.
    BROKER_ADDS_PARTITIONS;

    public static TransactionSupport ofProduce(short version) {
        return version >= 12
                ? BROKER_ADDS_PARTITIONS
                : version >= 11 ? SUPPORTS_ABORTABLE : CLIENT_ADDS_PARTITIONS;
    }

    public static TransactionSupport ofTxnOffsetCommit(short version) {
        return version >= 5
                ? BROKER_ADDS_PARTITIONS
                : version >= 4 ? SUPPORTS_ABORTABLE : CLIENT_ADDS_PARTITIONS;
    }
}
