package dev.odradek.broker.partition;

import dev.odradek.log.OffsetForTime;
import dev.odradek.log.segment.TimestampOffset;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// The result of looking up an offset by timestamp for ListOffsets. The special timestamps are
/// Kafka's.
public sealed interface OffsetQuery {
    /// The result if no record matches the timestamp.
    Found NO_MATCH = new Found(-1, -1, -1);

    /// @param offset -1 if no record matches the timestamp
    /// @param timestampMs the record's timestamp; -1 for special timestamps that do not refer to a
    ///   record
    /// @param leaderEpoch the epoch in which the record was written; -1 if unknown
    record Found(long offset, long timestampMs, int leaderEpoch) implements OffsetQuery {
        static Found of(@Nullable TimestampOffset found) {
            return found == null
                    ? NO_MATCH
                    : new Found(found.offset(), found.timestampMs(), found.leaderEpoch());
        }
    }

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

    /// Whether the timestamp requires an [OffsetSearch] among the records.
    static boolean isSearch(long timestamp) {
        return timestamp >= 0 || timestamp == OffsetForTime.MAX_TIMESTAMP;
    }

    /// Looks up an offset that is known without reading the log. Does not block.
    ///
    /// @param timestamp a special timestamp for which [#isSearch] is false
    static OffsetQuery lookUp(Partition partition, long timestamp, ListOffsetsRequest request) {
        OffsetBound bound = OffsetBound.of(partition, request);
        if (timestamp == OffsetForTime.LATEST) {
            return bound.latest();
        }
        Found found = Found.of(partition.log().offsetForTimestamp(timestamp));
        // A follower must learn the offset pending upload even if it is the log end offset.
        // Otherwise it could not start while a completely tiered partition is idle.
        boolean isBounded =
                timestamp == OffsetForTime.LATEST_TIERED
                        || (timestamp == OffsetForTime.EARLIEST_PENDING_UPLOAD
                                && request.replicaId() < 0);
        return isBounded ? bound.apply(found) : found;
    }
}
