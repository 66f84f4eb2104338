package dev.odradek.raft.driver;

import dev.odradek.raft.record.VersionedRecord;
import java.util.List;

/// One committed batch of the metadata log, or one batch of a snapshot.
///
/// @param baseOffset the offset of the first record; offsets in a snapshot start at 0
/// @param lastOffset the offset of the last record, including control records
/// @param epoch the leader epoch in which the batch was appended
/// @param appendTimestampMs the append time, in milliseconds since the Unix epoch
/// @param records the metadata records; empty for a control batch
/// @param sizeBytes the size of the batch in the log
public record CommittedBatch(
        long baseOffset,
        long lastOffset,
        int epoch,
        long appendTimestampMs,
        List<VersionedRecord> records,
        int sizeBytes) {
    public CommittedBatch {
        records = List.copyOf(records);
    }
}
