package dev.odradek.groups.sharestate;

import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.RawTaggedField;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The latest leader epochs of a partition's log, which its leader sends when it reads the state of
/// a share partition. They show which offsets an unclean election has given to other records.
///
/// @param startOffsets the first offset of each epoch
public record LogHistory(long endOffset, NavigableMap<Integer, Long> startOffsets) {
    /// The number of epochs to send. A truncation before them is taken for a shorter one.
    public static final int EPOCHS_MAX = 100;

    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int ENTRY_BYTES = Integer.BYTES + Long.BYTES;

    /// Returns the offset from which the log has no record that the leader of `epoch` can have had.
    long endOf(int epoch) {
        var next = startOffsets.higherEntry(epoch);
        return next == null ? endOffset : next.getValue();
    }

    public RawTaggedField toField() {
        var data = ByteBuffer.allocate(HEADER_BYTES + startOffsets.size() * ENTRY_BYTES);
        data.putLong(endOffset).putInt(startOffsets.size());
        startOffsets.forEach((epoch, offset) -> data.putInt(epoch).putLong(offset));
        return PrivateTag.LEADER_EPOCHS.field(data.array());
    }

    /// Returns null if the field is missing or malformed.
    static @Nullable LogHistory find(List<RawTaggedField> fields) {
        byte[] field = PrivateTag.LEADER_EPOCHS.find(fields);
        if (field == null || field.length < HEADER_BYTES) {
            return null;
        }
        var data = ByteBuffer.wrap(field);
        long endOffset = data.getLong();
        int count = data.getInt();
        if (endOffset < 0
                || count < 0
                || count > Math.min(EPOCHS_MAX, data.remaining() / ENTRY_BYTES)) {
            return null;
        }
        var startOffsets = new TreeMap<Integer, Long>();
        for (int i = 0; i < count; i++) {
            startOffsets.put(data.getInt(), data.getLong());
        }
        return startOffsets.values().stream().anyMatch(offset -> offset < 0)
                ? null
                : new LogHistory(endOffset, startOffsets);
    }
}
