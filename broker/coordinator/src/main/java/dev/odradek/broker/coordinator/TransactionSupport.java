package dev.odradek.broker.coordinator;

/// What a client that writes in a transaction knows, by the version of its request. Source: Kafka
/// 4.3.1 AddPartitionsToTxnManager.TransactionSupportedOperation; KIP-890.
public enum TransactionSupport {
    /// It adds partitions itself, and does not know TRANSACTION_ABORTABLE.
    ADDS_PARTITIONS,
    /// It adds partitions itself, and aborts a transaction when it is told to.
    KNOWS_ABORTABLE,
    /// The broker that it writes to adds the partition. Its epoch rises with every transaction.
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
