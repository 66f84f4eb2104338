package dev.odradek.log.remote;

import dev.odradek.log.index.TimeIndex;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The [TimeIndex] of a remote segment, in memory. Immutable.
public final class RemoteTimeIndex {
    private final long baseOffset;
    private final ByteBuffer entries;

    private RemoteTimeIndex(long baseOffset, ByteBuffer entries) {
        this.baseOffset = baseOffset;
        this.entries = entries;
    }

    /// Returns null if the content is not a valid index of the segment.
    public static @Nullable RemoteTimeIndex parse(RemoteSegment segment, byte[] content) {
        ByteBuffer entries = IndexEntries.of(content, TimeIndex.ENTRY_BYTES);
        if (entries == null) {
            return null;
        }
        long timestampMs = Long.MIN_VALUE;
        int offset = 0;
        for (int at = 0; at < entries.limit(); at += TimeIndex.ENTRY_BYTES) {
            if (entries.getLong(at) <= timestampMs || entries.getInt(at + Long.BYTES) < offset) {
                return null;
            }
            timestampMs = entries.getLong(at);
            offset = entries.getInt(at + Long.BYTES);
        }
        return segment.startOffset() + offset <= segment.endOffset()
                ? new RemoteTimeIndex(segment.startOffset(), entries)
                : null;
    }

    /// Returns the last entry whose timestamp is at most `timestampMs`, or timestamp -1 at the base
    /// offset if there is none.
    public TimeIndex.Entry floor(long timestampMs) {
        int at =
                IndexEntries.floor(
                        entries,
                        TimeIndex.ENTRY_BYTES,
                        entry -> entries.getLong(entry) <= timestampMs);
        return at < 0
                ? new TimeIndex.Entry(-1, baseOffset)
                : new TimeIndex.Entry(
                        entries.getLong(at), baseOffset + entries.getInt(at + Long.BYTES));
    }
}
