package dev.odradek.broker.share;

import java.util.List;

/// A member's acknowledgement of a range of acquired records.
///
/// @param types one type for all records from `firstOffset` to `lastOffset`, or one type per record
record Acknowledgement(long firstOffset, long lastOffset, List<Byte> types) {
    static final byte GAP = 0;
    static final byte ACCEPT = 1;
    static final byte RELEASE = 2;
    static final byte REJECT = 3;
    static final byte RENEW = 4;

    byte typeOf(long offset) {
        return types.get(types.size() == 1 ? 0 : (int) (offset - firstOffset));
    }

    /// Returns the last offset of the run of equal types that starts at `offset`, or `limit` if
    /// that is lower. Types beyond the limit are not read, so that a long run is scanned only once.
    long lastOfRun(long offset, long limit) {
        long end = Math.min(lastOffset, limit);
        if (types.size() == 1) {
            return end;
        }
        byte type = typeOf(offset);
        long last = offset;
        while (last < end && typeOf(last + 1) == type) {
            last++;
        }
        return last;
    }
}
