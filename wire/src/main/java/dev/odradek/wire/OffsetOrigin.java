package dev.odradek.wire;

import dev.odradek.wire.codec.RawTaggedField;
import java.util.List;

/// The writer of a committed offset. A mirror may move back only an offset that it has written
/// itself. The leader epoch cannot prove that, because many consumers and tools commit none.
public enum OffsetOrigin {
    /// The coordinator does not record origins.
    UNKNOWN,
    /// Any commit but a [CopyCommit] of the source's offset.
    CLIENT,
    /// The offset is a copy of the source's.
    COPY;

    /// The tagged fields with which a group of an OffsetFetch request asks for the origins.
    public static List<RawTaggedField> query() {
        return List.of(PrivateTag.OFFSET_ORIGIN.field(new byte[0]));
    }

    public static boolean isQueried(List<RawTaggedField> fields) {
        return PrivateTag.OFFSET_ORIGIN.find(fields) != null;
    }

    /// Returns the tagged fields for an offset record, or a partition of an OffsetFetch response.
    public static List<RawTaggedField> fields(boolean isCopy) {
        return List.of(PrivateTag.OFFSET_ORIGIN.field(new byte[] {(byte) (isCopy ? 1 : 0)}));
    }

    /// Reads the result of [#fields].
    public static OffsetOrigin find(List<RawTaggedField> fields) {
        byte[] field = PrivateTag.OFFSET_ORIGIN.find(fields);
        if (field == null || field.length == 0) {
            return UNKNOWN;
        }
        return field[0] == 1 ? COPY : CLIENT;
    }
}
