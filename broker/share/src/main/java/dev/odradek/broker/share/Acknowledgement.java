package dev.odradek.broker.share;

import java.util.List;

/// What a member says about records that it has acquired.
///
/// @param types one for all records from `firstOffset` to `lastOffset`, or one for each
record Acknowledgement(long firstOffset, long lastOffset, List<Byte> types) {
    static final byte GAP = 0;
    static final byte ACCEPT = 1;
    static final byte RELEASE = 2;
    static final byte REJECT = 3;
    static final byte RENEW = 4;

    byte typeOf(long offset) {
        return types.get(types.size() == 1 ? 0 : (int) (offset - firstOffset));
    }

    /// The last offset up to which `type` holds, from `offset` on.
    long lastOf(byte type, long offset) {
        if (types.size() == 1) {
            return lastOffset;
        }
        long last = offset;
        while (last < lastOffset && typeOf(last + 1) == type) {
            last++;
        }
        return last;
    }
}
