package dev.odradek.wire.codec;

/// The bytes of a `records` field: zero or more consecutive record batches. The storage is up to
/// the implementation: [BufferedRecords] holds them in memory, and the broker uses slices of
/// segment files. [MessageWriter] never copies an implementation other than [BufferedRecords]; it
/// becomes a separate part of the frame.
public interface RecordBytes {

    /// The size in bytes, at least 0. It must not change once this object has been passed to a
    /// [MessageWriter].
    int sizeBytes();
}
