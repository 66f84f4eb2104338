package dev.odradek.metadata;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tells whether the metadata has room for a change. It keeps an upper bound for the
/// [MetadataWeight], and so measures an image only near the limit, and never twice.
///
/// Not thread-safe.
public final class MetadataRoom {
    private static final long UNKNOWN = -1;

    /// The last measurement, plus all additions since.
    private long boundBytes = UNKNOWN;

    private long measuredOffset = UNKNOWN;

    /// Counts a change that has been made.
    ///
    /// @param bytes not called while there is no bound
    public void add(LongSupplier bytes) {
        if (boundBytes != UNKNOWN) {
            boundBytes += bytes.getAsLong();
        }
    }

    /// Forgets the bound, because the metadata has changed in ways that [#add] has not counted.
    public void forget() {
        boundBytes = UNKNOWN;
    }

    /// Returns why the image has no room for `addedBytes`, or null if it has.
    public @Nullable String excess(ClusterImage image, long addedBytes, long limitBytes) {
        long offset = image.provenance().offset();
        if (boundBytes == UNKNOWN
                || (boundBytes + addedBytes > limitBytes && offset != measuredOffset)) {
            boundBytes = MetadataWeight.of(image);
            measuredOffset = offset;
        }
        return boundBytes + addedBytes <= limitBytes
                ? null
                : ("The cluster's topics, configs and tokens would take %d bytes of a node's heap,"
                                + " and odradek.metadata.max.bytes is %d. Delete some of them, raise"
                                + " that setting, or use a principal with Alter on the cluster")
                        .formatted(boundBytes + addedBytes, limitBytes);
    }
}
