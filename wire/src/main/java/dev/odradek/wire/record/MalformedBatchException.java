package dev.odradek.wire.record;

/// Signals bytes that are not a valid record batch.
public final class MalformedBatchException extends RuntimeException {

    /// @param position the offset of the invalid byte: from the start of the buffer for a header,
    ///   or from the start of the decompressed records for record data
    public MalformedBatchException(long position, String problem) {
        super(problem + " at byte " + position);
    }
}
