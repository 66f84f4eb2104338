package dev.odradek.wire;

import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.ProduceRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The position of a copy write: a Produce request with [#ACKS], which appends another cluster's
/// batches to a mirror at their own offsets. Kafka rejects that value and appends nothing.
///
/// Each partition of the request has the expected position as a tagged field, and any number of
/// batches, which may leave gaps. The leader responds once its log is committed, as for `acks=all`.
/// With success and with the first four errors, the response has the committed position.
///
/// | error | meaning |
/// | --- | --- |
/// | [#WRONG_POSITION] | The leader has another epoch or log end offset. |
/// | [#PARTIAL] | The leader has appended only the first batches, to bound the work of one write. |
/// | [#NOT_COPYING] | The topic has halted, or is not a mirror. |
/// | [#CLOSED] | The mirror is `closing`, and the log is committed up to the position. |
/// | CORRUPT_MESSAGE, INVALID_RECORD | A checksum, an offset, a producer ID or a record is wrong. |
/// | INVALID_REQUIRED_ACKS | The leader does not support mirrors. |
///
/// A write without records is a probe, which needs no position. It returns the committed end of a
/// mirror that is `copying`, and [#CLOSED] once a stop can abort the open transactions.
public record CopyWrite(int leaderEpoch, long endOffset) {
    public static final short ACKS = -2;

    /// The highest log end offset after a copy write. The other half of the offsets is left to
    /// producers.
    public static final long END_OFFSET_MAX = 1L << 62;

    /// The lowest producer ID of a copied batch. No cluster issues IDs this high.
    public static final long PRODUCER_ID_MIN = 1L << 62;

    public static final ErrorCode WRONG_POSITION = ErrorCode.OFFSET_OUT_OF_RANGE;
    public static final ErrorCode PARTIAL = ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    public static final ErrorCode NOT_COPYING = ErrorCode.POLICY_VIOLATION;
    public static final ErrorCode CLOSED = ErrorCode.PRODUCER_FENCED;

    private static final int SIZE_BYTES = Integer.BYTES + Long.BYTES;

    /// Whether a request is a copy write. Records without a position are from a misconfigured
    /// producer.
    public static boolean matches(ProduceRequest request) {
        return request.acks() == ACKS
                && request.topicData().stream()
                        .flatMap(topic -> topic.partitionData().stream())
                        .allMatch(data ->
                                data.records() == null
                                        || data.records().sizeBytes() == 0
                                        || find(data.unknownTaggedFields()) != null);
    }

    /// Returns the tagged fields for a partition of a request or a response.
    public List<RawTaggedField> fields() {
        var field = ByteBuffer.allocate(SIZE_BYTES).putInt(leaderEpoch).putLong(endOffset);
        return List.of(PrivateTag.COPY_WRITE.field(field.array()));
    }

    /// Returns null if the field is missing or malformed.
    public static @Nullable CopyWrite find(List<RawTaggedField> fields) {
        byte[] field = PrivateTag.COPY_WRITE.find(fields);
        if (field == null || field.length < SIZE_BYTES) {
            return null;
        }
        var buffer = ByteBuffer.wrap(field);
        return new CopyWrite(buffer.getInt(), buffer.getLong());
    }
}
