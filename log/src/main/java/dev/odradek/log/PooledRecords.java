package dev.odradek.log;

import io.netty.buffer.ByteBuf;
import java.util.List;

/// Records in buffers of a bounded pool, which are written to the socket without a copy.
public interface PooledRecords extends ReleasableRecords {
    /// Returns the buffers in order; none is empty. They are valid until [#release], and their
    /// indexes must not be moved.
    List<ByteBuf> buffers();

    /// Whether other readers need the memory that these records hold.
    boolean isScarce();
}
