package dev.odradek.broker.tier.store;

import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemoteSegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Whether a cluster may delete the objects of a segment.
///
/// Nothing in a bucket shows whether the cluster that wrote it still runs. A restore therefore
/// marks its segments as borrowed, unless the operator states otherwise. The mark is the last
/// tagged field of the custom metadata, where Aiven's plug-in ignores it.
public enum Ownership {
    /// The cluster has copied the segment, or an operator has transferred it to the cluster.
    OWNED,
    /// Another cluster may need the objects. Deleting the segment removes only its metadata.
    BORROWED;

    /// Tag 127, the size, and a text that the metadata of another plug-in cannot have by chance.
    private static final byte[] MARK =
            "\177\020odradek.borrowed".getBytes(StandardCharsets.US_ASCII);

    public static Ownership of(RemoteSegment segment) {
        byte[] fields = fields(segment);
        int markAt = fields.length - MARK.length;
        return markAt > 0 && Arrays.equals(fields, markAt, fields.length, MARK, 0, MARK.length)
                ? BORROWED
                : OWNED;
    }

    /// Returns the segment with this ownership.
    ///
    /// @param segment has the custom metadata of the built-in store, or none
    public RemoteSegment applyTo(RemoteSegment segment) {
        if (of(segment) == this) {
            return segment;
        }
        byte[] before = fields(segment);
        byte[] after;
        if (this == BORROWED) {
            after = ByteBuffer.allocate(before.length + MARK.length).put(before).put(MARK).array();
            after[0]++;
        } else {
            after = Arrays.copyOf(before, before.length - MARK.length);
            after[0]--;
        }
        return segment.withCustomMetadata(after[0] == 0 ? null : new CustomMetadata(after));
    }

    /// Returns the tagged fields, which start with their number.
    private static byte[] fields(RemoteSegment segment) {
        CustomMetadata metadata = segment.customMetadata();
        return metadata == null || metadata.sizeBytes() == 0 ? new byte[1] : metadata.bytes();
    }
}
