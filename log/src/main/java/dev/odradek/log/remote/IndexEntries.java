package dev.odradek.log.remote;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Operations on the sorted, fixed-size entries of an index in memory.
final class IndexEntries {
    private IndexEntries() {}

    /// Returns the entries without the zeros of a preallocated file, or null if the last entry is
    /// incomplete.
    static @Nullable ByteBuffer of(byte[] content, int entryBytes) {
        if (content.length % entryBytes != 0) {
            return null;
        }
        var zeros = new byte[entryBytes];
        int end = content.length;
        while (end > 0 && Arrays.equals(content, end - entryBytes, end, zeros, 0, entryBytes)) {
            end -= entryBytes;
        }
        return ByteBuffer.wrap(content, 0, end);
    }

    /// Returns the byte position of the last entry that matches, or a negative value if none does.
    ///
    /// @param matches receives the byte position of an entry; true for a prefix of the entries
    static int floor(ByteBuffer entries, int entryBytes, IntPredicate matches) {
        int low = 0;
        int high = entries.limit() / entryBytes;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (matches.test(middle * entryBytes)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return (low - 1) * entryBytes;
    }
}
