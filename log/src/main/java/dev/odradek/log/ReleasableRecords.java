package dev.odradek.log;

import dev.odradek.wire.codec.RecordBytes;

/// Records in a response that hold a resource until they are sent. The broker releases them exactly
/// once, on the connection's event loop. Empty records must not hold a resource.
public interface ReleasableRecords extends RecordBytes {
    /// Releases the resource. The records must not be read afterwards.
    void release();
}
