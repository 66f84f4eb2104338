package dev.odradek.broker.fetch;

import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tagged fields of pipelined replication, which [FetchPipeline] describes. A malformed field
/// counts as missing.
public final class PipelineTags {
    private static final List<RawTaggedField> STEPWISE =
            List.of(PrivateTag.PIPELINE.field(new byte[0]));

    private PipelineTags() {}

    /// The limits in a follower's request, which replace those of its earlier requests. In a full
    /// fetch, the field asks for a pipelined session.
    ///
    /// @param depth the number of requests that may wait at the leader
    /// @param spacingMicros the round trip divided by the maximum depth
    /// @param sentBytesMax the leader sends no records while [Receipt#sentBytes] is above this
    public record Grant(int depth, int spacingMicros, long sentBytesMax) {
        private static final int SIZE_BYTES = 2 * Integer.BYTES + Long.BYTES;

        public void addTo(FetchRequest request) {
            request.unknownTaggedFields(
                    fields(
                            ByteBuffer.allocate(SIZE_BYTES)
                                    .putInt(depth)
                                    .putInt(spacingMicros)
                                    .putLong(sentBytesMax)));
        }

        public static @Nullable Grant find(FetchRequest request) {
            ByteBuffer field = read(request.unknownTaggedFields(), SIZE_BYTES);
            return field == null
                    ? null
                    : new Grant(field.getInt(), field.getInt(), field.getLong());
        }
    }

    /// The leader's state in each response of a pipelined session.
    ///
    /// @param laterRequests the number of later requests that the leader had already applied
    /// @param heldMicros the time from the request's arrival to this response
    /// @param sentBytes the size of all records of the session, including those of this response
    public record Receipt(int laterRequests, int heldMicros, long sentBytes) {
        private static final int SIZE_BYTES = 2 * Integer.BYTES + Long.BYTES;

        public void addTo(FetchResponse response) {
            response.unknownTaggedFields(
                    fields(
                            ByteBuffer.allocate(SIZE_BYTES)
                                    .putInt(laterRequests)
                                    .putInt(heldMicros)
                                    .putLong(sentBytes)));
        }

        public static @Nullable Receipt find(FetchResponse response) {
            ByteBuffer field = read(response.unknownTaggedFields(), SIZE_BYTES);
            return field == null
                    ? null
                    : new Receipt(field.getInt(), field.getInt(), field.getLong());
        }
    }

    /// The place of a partition's records in the log. Their own offsets do not show whether they
    /// continue a log, because compaction leaves gaps.
    ///
    /// @param fromOffset the offset at which the leader has read
    /// @param nextOffset the offset at which it reads next
    public record SentRange(long fromOffset, long nextOffset) {
        private static final int SIZE_BYTES = 2 * Long.BYTES;

        public void addTo(PartitionData data) {
            data.unknownTaggedFields(
                    fields(
                            ByteBuffer.allocate(SIZE_BYTES)
                                    .putLong(fromOffset)
                                    .putLong(nextOffset)));
        }

        public static @Nullable SentRange find(PartitionData data) {
            ByteBuffer field = read(data.unknownTaggedFields(), SIZE_BYTES);
            return field == null ? null : new SentRange(field.getLong(), field.getLong());
        }
    }

    /// Makes the leader send the partition's records only while none are unacknowledged.
    public static void markStepwise(FetchPartition partition) {
        partition.unknownTaggedFields(STEPWISE);
    }

    static boolean isStepwise(FetchPartition partition) {
        return PrivateTag.PIPELINE.find(partition.unknownTaggedFields()) != null;
    }

    private static List<RawTaggedField> fields(ByteBuffer data) {
        return List.of(PrivateTag.PIPELINE.field(data.array()));
    }

    private static @Nullable ByteBuffer read(List<RawTaggedField> fields, int sizeBytes) {
        byte[] data = PrivateTag.PIPELINE.find(fields);
        return data == null || data.length < sizeBytes ? null : ByteBuffer.wrap(data);
    }
}
