package dev.odradek.wire;

import dev.odradek.wire.codec.RawTaggedField;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The condition of a mirror's commit for one partition. The coordinator replaces only the offset
/// that the mirror has read, so a delayed commit cannot undo that of a consumer or another copier.
///
/// @param expectedOffset -1 if the group has no offset
/// @param expectsCopy whether the expected offset has the origin [OffsetOrigin#COPY]
/// @param isCopy whether the new offset gets that origin
public record CopyCommit(
        long expectedOffset, int expectedLeaderEpoch, boolean expectsCopy, boolean isCopy) {
    /// The error of a partition whose offset is not the expected one.
    public static final ErrorCode CONFLICT = ErrorCode.INVALID_UPDATE_VERSION;

    private static final int SIZE_BYTES = Long.BYTES + Integer.BYTES + 2;

    /// Returns the tagged fields for a partition of an OffsetCommit request. They include
    /// [PrivateTag#FORWARD_ONLY], which the condition overrides if the coordinator knows it.
    public List<RawTaggedField> fields() {
        var field =
                ByteBuffer.allocate(SIZE_BYTES)
                        .putLong(expectedOffset)
                        .putInt(expectedLeaderEpoch)
                        .put((byte) (expectsCopy ? 1 : 0))
                        .put((byte) (isCopy ? 1 : 0));
        return List.of(
                PrivateTag.FORWARD_ONLY.field(new byte[0]),
                PrivateTag.COPY_COMMIT.field(field.array()));
    }

    /// Returns null if the field is missing or malformed.
    public static @Nullable CopyCommit find(List<RawTaggedField> fields) {
        byte[] field = PrivateTag.COPY_COMMIT.find(fields);
        if (field == null || field.length < SIZE_BYTES) {
            return null;
        }
        var buffer = ByteBuffer.wrap(field);
        return new CopyCommit(
                buffer.getLong(), buffer.getInt(), buffer.get() == 1, buffer.get() == 1);
    }
}
