package dev.odradek.raft.store;

import dev.odradek.log.SegmentCheck;
import dev.odradek.log.segment.SegmentDamage;
import java.io.IOException;

/// Compares one segment of the metadata log with what the device returns, without affecting its
/// readers. Not thread-safe. The methods block.
public final class SegmentScrub {
    private final SegmentCheck check;

    SegmentScrub(SegmentCheck check) {
        this.check = check;
    }

    public long baseOffset() {
        return check.baseOffset();
    }

    /// Reads about `bytes` more bytes.
    ///
    /// @return false if [#hasFoundDamage] is available
    public boolean advance(int bytes) throws IOException {
        return check.advance(bytes);
    }

    public boolean hasFoundDamage() throws IOException {
        return check.result() instanceof SegmentDamage found && !found.isEmpty();
    }
}
