package dev.odradek.broker.partition;

import dev.odradek.log.LogFailureException;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.segment.TimestampOffset;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.record.OversizedRecordException;
import org.jspecify.annotations.Nullable;

/// The result of looking up an offset by timestamp for ListOffsets. The special timestamps are
/// Kafka's.
public sealed interface OffsetQuery {
    byte READ_COMMITTED = 1;

    /// The result if no record matches the timestamp.
    Found NO_MATCH = new Found(-1, -1, -1);

    /// @param offset -1 if no record matches the timestamp
    /// @param timestampMs the record's timestamp; -1 for special timestamps that do not refer to a
    ///   record
    /// @param leaderEpoch the epoch in which the record was written; -1 if unknown
    record Found(long offset, long timestampMs, int leaderEpoch) implements OffsetQuery {}

    record Failed(ErrorCode error) implements OffsetQuery {}

    /// Whether the request version supports the timestamp.
    static boolean isSupported(long timestamp, short version) {
        if (timestamp >= OffsetForTime.EARLIEST) {
            return true;
        }
        return (timestamp == OffsetForTime.MAX_TIMESTAMP && version >= 7)
                || (timestamp == OffsetForTime.EARLIEST_LOCAL && version >= 8)
                || (timestamp == OffsetForTime.LATEST_TIERED && version >= 9)
                || (timestamp == OffsetForTime.EARLIEST_PENDING_UPLOAD && version >= 11);
    }

    /// Looks up the offset in a partition that this broker leads. May read the log, so it must not
    /// run on an event loop.
    ///
    /// @param timestamp epoch milliseconds, or a special timestamp
    static OffsetQuery lookUp(Partition partition, long timestamp, ListOffsetsRequest request) {
        boolean committedOnly = request.isolationLevel() == READ_COMMITTED;
        boolean consumer = request.replicaId() == -1;
        var log = partition.log();
        long bound =
                !consumer
                        ? log.logEndOffset()
                        : committedOnly ? log.lastStableOffset() : log.highWatermark();
        Leadership leadership = partition.leadership();
        // A new leader does not yet know how far its predecessor had committed (KIP-207).
        boolean lagging =
                consumer
                        && leadership instanceof Leadership.Leading leading
                        && log.highWatermark() < leading.startOffset();
        if (timestamp == OffsetForTime.LATEST) {
            return lagging
                    ? new Failed(ErrorCode.OFFSET_NOT_AVAILABLE)
                    : new Found(bound, -1, leadership.epoch());
        }
        if (timestamp == OffsetForTime.LATEST_TIERED
                || timestamp == OffsetForTime.EARLIEST_PENDING_UPLOAD) {
            // Without tiered storage, no offset is uploaded or pending upload.
            return new Found(-1, -1, -1);
        }
        try {
            TimestampOffset found = partition.read(each -> each.offsetForTimestamp(timestamp));
            if (lagging && found != null && found.offset() >= bound && !isStart(timestamp)) {
                return new Failed(ErrorCode.OFFSET_NOT_AVAILABLE);
            }
            return found(found, timestamp, bound);
        } catch (LogFailureException e) {
            return new Failed(ErrorCode.KAFKA_STORAGE_ERROR);
        } catch (OversizedRecordException e) {
            return new Failed(ErrorCode.INVALID_RECORD);
        }
    }

    private static Found found(@Nullable TimestampOffset found, long timestamp, long bound) {
        if (found == null || (found.offset() >= bound && !isStart(timestamp))) {
            return new Found(-1, -1, -1);
        }
        return new Found(found.offset(), found.timestampMs(), found.leaderEpoch());
    }

    private static boolean isStart(long timestamp) {
        return timestamp == OffsetForTime.EARLIEST || timestamp == OffsetForTime.EARLIEST_LOCAL;
    }
}
