package dev.odradek.groups.transaction;

import dev.odradek.wire.TopicPartition;
import java.util.List;

/// The content of a transaction's markers and the partitions to write them to.
///
/// @param coordinatorEpoch fences earlier coordinators
/// @param transactionVersion the `transaction.version` of the producer
public record TransactionMarkers(
        long producerId,
        short producerEpoch,
        int coordinatorEpoch,
        boolean committed,
        short transactionVersion,
        List<TopicPartition> partitions) {}
