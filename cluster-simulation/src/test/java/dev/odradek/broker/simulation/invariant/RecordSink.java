package dev.odradek.broker.simulation.invariant;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.RecordCursor;

/// Receives the records that a consumer has read.
public interface RecordSink {
    /// @param record valid only during the call
    void read(TopicPartition partition, RecordCursor record);

    /// Reports the first record of a batch that a `read_committed` consumer has skipped as aborted.
    default void skipped(TopicPartition partition, RecordCursor record) {}

    /// Reports that everything before `offset` has been read.
    void readTo(TopicPartition partition, long offset);
}
