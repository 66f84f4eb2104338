package dev.odradek.broker.coordinator;

/// The transaction features that a client supports, derived from the version of its request.
/// Source: Kafka 4.3.1 AddPartitionsToTxnManager.TransactionSupportedOperation; KIP-890.
public enum TransactionSupport {
    /// The client adds partitions itself and does not support TRANSACTION_ABORTABLE.
    ADDS_PARTITIONS,
    /// The client adds partitions itself and aborts the transaction on TRANSACTION_ABORTABLE.
    KNOWS_ABORTABLE,
    /// The partition leader adds the partition for the client, and the producer epoch is bumped
    /// with every transaction.
    HAS_PARTITIONS_ADDED;

    public static TransactionSupport ofProduce(short version) {
        return version >= 12
                ? HAS_PARTITIONS_ADDED
                : version >= 11 ? KNOWS_ABORTABLE : ADDS_PARTITIONS;
    }

    public static TransactionSupport ofTxnOffsetCommit(short version) {
        return version >= 5
                ? HAS_PARTITIONS_ADDED
                : version >= 4 ? KNOWS_ABORTABLE : ADDS_PARTITIONS;
    }
}
