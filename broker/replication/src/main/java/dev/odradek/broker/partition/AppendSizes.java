package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.PartitionListener.UNKNOWN_BYTES;

import dev.odradek.base.check.OwnedBy;
import java.util.Arrays;

/// The sizes of a partition's recent appends, which bound the bytes in a range of offsets without
/// disk I/O.
///
/// Each append leaves a mark: its end offset, and the total size up to there. If the marks become
/// too many, every second one is dropped. That raises the bounds, but never lowers them.
@OwnedBy("the partition's lock")
final class AppendSizes {
    private static final int MARKS_MAX = 32;
    private static final long[] NONE = {};

    private long[] offsets = NONE;
    private long[] totalBytes = NONE;
    private int count;

    /// Records that the offsets `[fromOffset, untilOffset)` take at most `sizeBytes`.
    void add(long fromOffset, long untilOffset, int sizeBytes) {
        if (count == 0 || offsets[count - 1] != fromOffset) {
            // The log was opened, truncated or restarted since the last append.
            count = 0;
            mark(fromOffset, 0);
        }
        mark(untilOffset, totalBytes[count - 1] + sizeBytes);
    }

    /// Returns at least the size of the batches that overlap `[fromOffset, untilOffset)`, or
    /// [PartitionListener#UNKNOWN_BYTES].
    int bytesBetween(long fromOffset, long untilOffset) {
        int first = floor(fromOffset);
        int last = floor(untilOffset - 1) + 1;
        return first < 0 || last == count
                ? UNKNOWN_BYTES
                : Math.clamp(totalBytes[last] - totalBytes[first], 1, UNKNOWN_BYTES);
    }

    /// Drops the marks that no range from `offset` on needs.
    void forgetBefore(long offset) {
        int first = floor(offset);
        if (first > 0) {
            count -= first;
            System.arraycopy(offsets, first, offsets, 0, count);
            System.arraycopy(totalBytes, first, totalBytes, 0, count);
        }
    }

    /// Returns the index of the last mark at or below `offset`, or -1 if there is none.
    private int floor(long offset) {
        int index = Arrays.binarySearch(offsets, 0, count, offset);
        return index >= 0 ? index : -index - 2;
    }

    private void mark(long offset, long bytes) {
        if (count == MARKS_MAX) {
            count /= 2;
            for (int i = 1; i < count; i++) {
                offsets[i] = offsets[2 * i];
                totalBytes[i] = totalBytes[2 * i];
            }
        } else if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, Math.max(2, 2 * count));
            totalBytes = Arrays.copyOf(totalBytes, offsets.length);
        }
        offsets[count] = offset;
        totalBytes[count++] = bytes;
    }
}
