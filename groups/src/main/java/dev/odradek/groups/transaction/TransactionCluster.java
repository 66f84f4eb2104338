package dev.odradek.groups.transaction;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import java.util.function.Consumer;

/// The cluster services that the transaction coordinator depends on. Thread-safe; callbacks may run
/// on any thread, during the call or later.
public interface TransactionCluster {
    /// Receives a producer ID or an error.
    @FunctionalInterface
    interface ProducerIdCallback {
        void onProducerId(long producerId, ErrorCode error);
    }

    /// Returns the finalized level of `transaction.version`.
    short transactionVersion();

    /// Returns the partition of `__consumer_offsets` that stores the group's offsets.
    int offsetsPartitionOf(String groupId);

    /// Allocates a producer ID that has never been used.
    void nextProducerId(ProducerIdCallback callback);

    /// Makes one attempt to write a transaction's markers to its partitions.
    ///
    /// @param onResults receives the result of each partition exactly once, in one or more calls. A
    ///   deleted partition is reported as NONE
    void writeMarkers(
            TransactionMarkers markers, Consumer<Map<TopicPartition, ErrorCode>> onResults);
}
