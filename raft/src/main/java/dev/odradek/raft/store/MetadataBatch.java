package dev.odradek.raft.store;

import dev.odradek.raft.record.VersionedRecord;
import java.util.List;

/// A decoded batch of the metadata log or of a snapshot.
///
/// @param appendTimestampMs the largest timestamp in the batch, in milliseconds since the Unix
///   epoch
/// @param records the metadata records; empty for a control batch
/// @param quorumRecords the control records; empty for a data batch
public record MetadataBatch(
        long baseOffset,
        long lastOffset,
        int epoch,
        long appendTimestampMs,
        int sizeBytes,
        List<VersionedRecord> records,
        List<QuorumRecord> quorumRecords) {}
