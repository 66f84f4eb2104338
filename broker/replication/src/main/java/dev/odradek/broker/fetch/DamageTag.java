package dev.odradek.broker.fetch;

import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The damaged offsets that have failed a fetch, so that the console can continue after them. A
/// response has this tagged field only if the request asks for it, so other clients never see it.
///
/// @param untilOffset the first offset after the damage
public record DamageTag(long fromOffset, long untilOffset) {
    private static final int SIZE_BYTES = 2 * Long.BYTES;

    /// Returns the tagged fields of a request.
    public static List<RawTaggedField> request() {
        return List.of(PrivateTag.DAMAGE.field(new byte[0]));
    }

    static boolean isRequested(FetchRequest request) {
        return PrivateTag.DAMAGE.find(request.unknownTaggedFields()) != null;
    }

    public void addTo(PartitionData data) {
        var field = ByteBuffer.allocate(SIZE_BYTES).putLong(fromOffset).putLong(untilOffset);
        data.unknownTaggedFields(List.of(PrivateTag.DAMAGE.field(field.array())));
    }

    /// Returns null if the field is missing or malformed.
    public static @Nullable DamageTag find(PartitionData data) {
        byte[] field = PrivateTag.DAMAGE.find(data.unknownTaggedFields());
        if (field == null || field.length < SIZE_BYTES) {
            return null;
        }
        var buffer = ByteBuffer.wrap(field);
        long fromOffset = buffer.getLong();
        long untilOffset = buffer.getLong();
        return fromOffset >= 0 && fromOffset < untilOffset
                ? new DamageTag(fromOffset, untilOffset)
                : null;
    }
}
