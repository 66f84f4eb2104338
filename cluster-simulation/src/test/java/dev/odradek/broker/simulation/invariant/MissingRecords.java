package dev.odradek.broker.simulation.invariant;

import dev.odradek.wire.TopicPartition;
import java.util.function.LongPredicate;

/// The records that a client must not expect to find. By default there are none.
public interface MissingRecords {
    MissingRecords NONE = new MissingRecords() {};

    /// Returns the offset before which retention or a request may have deleted the records.
    default long retainedFrom(TopicPartition partition) {
        return 0;
    }

    /// Returns the log start offset of the newest leader. It tells a reader where to continue, and
    /// excuses nothing.
    default long logStart(TopicPartition partition) {
        return 0;
    }

    default boolean isCompacted(TopicPartition partition) {
        return false;
    }

    /// Returns the number of times that the partition has lost committed records, as permitted.
    default int losses(TopicPartition partition) {
        return 0;
    }

    /// Whether a committed record at this offset was lost, as permitted.
    ///
    /// @param earlierLosses the value of [#losses] before the record was sent. Those do not count
    default boolean isLost(TopicPartition partition, long offset, int earlierLosses) {
        return false;
    }

    default boolean isLost(TopicPartition partition, long offset) {
        return isLost(partition, offset, 0);
    }

    /// Like [#isLost], for the record of one leader epoch. A later one at that offset is not lost.
    default boolean isLostRecord(TopicPartition partition, long offset, int epoch) {
        return isLost(partition, offset);
    }

    /// Whether a leader change without a handover has dropped a record at this offset.
    default boolean isLostInFailover(TopicPartition partition, long offset) {
        return false;
    }

    /// Whether damage to a replica's leader epoch checkpoint has given this offset a later epoch.
    default boolean hasWrongEpoch(TopicPartition partition, long offset) {
        return false;
    }

    /// Whether a batch with a matching base offset was damaged on the newest leader.
    default boolean wasDamagedOnLeader(TopicPartition partition, LongPredicate baseOffset) {
        return false;
    }

    /// Like [#wasDamagedOnLeader], but also for a replaced leader. Its responses can arrive late,
    /// and with zero-copy they show the file as it is then.
    default boolean wasDamagedOnAnyLeader(TopicPartition partition, LongPredicate baseOffset) {
        return false;
    }
}
