package dev.odradek.broker.simulation.invariant;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.RecordCursor;

/// Receives records whose value is one number.
public interface ValueSink extends RecordSink {
    void read(TopicPartition partition, long value, long offset);

    @Override
    default void read(TopicPartition partition, RecordCursor record) {
        read(partition, record.buffer().getLong(record.valueAt()), record.offset());
    }

    default void skipped(TopicPartition partition, long value, long offset) {}

    @Override
    default void skipped(TopicPartition partition, RecordCursor record) {
        skipped(partition, record.buffer().getLong(record.valueAt()), record.offset());
    }
}
