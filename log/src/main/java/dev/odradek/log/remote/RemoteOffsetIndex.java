package dev.odradek.log.remote;

import dev.odradek.log.index.OffsetIndex;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The [OffsetIndex] of a remote segment, in memory. Immutable.
public final class RemoteOffsetIndex {
    private final long baseOffset;
    private final ByteBuffer entries;

    private RemoteOffsetIndex(long baseOffset, ByteBuffer entries) {
        this.baseOffset = baseOffset;
        this.entries = entries;
    }

    /// Returns null if the content is not a valid index of the segment. The file has no checksum,
    /// so readers must still check the batch that an entry points to.
    public static @Nullable RemoteOffsetIndex parse(RemoteSegment segment, byte[] content) {
        ByteBuffer entries = IndexEntries.of(content, OffsetIndex.ENTRY_BYTES);
        if (entries == null) {
            return null;
        }
        int offset = -1;
        int position = -1;
        for (int at = 0; at < entries.limit(); at += OffsetIndex.ENTRY_BYTES) {
            if (entries.getInt(at) <= offset || entries.getInt(at + Integer.BYTES) < position) {
                return null;
            }
            offset = entries.getInt(at);
            position = Math.max(0, entries.getInt(at + Integer.BYTES));
        }
        boolean fits =
                segment.startOffset() + offset <= segment.endOffset()
                        && position < segment.sizeBytes();
        return fits ? new RemoteOffsetIndex(segment.startOffset(), entries) : null;
    }

    /// Returns the byte position from which a scan finds `offset`.
    public int position(long offset) {
        int at =
                IndexEntries.floor(
                        entries,
                        OffsetIndex.ENTRY_BYTES,
                        entry -> baseOffset + entries.getInt(entry) <= offset);
        return at < 0 ? 0 : Math.max(0, entries.getInt(at + Integer.BYTES));
    }
}
