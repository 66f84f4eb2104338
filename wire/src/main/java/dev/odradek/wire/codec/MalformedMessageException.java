package dev.odradek.wire.codec;

/// Signals bytes that are not a valid Kafka protocol message. If they came from a connection, that
/// connection is closed; nothing else is affected.
public final class MalformedMessageException extends RuntimeException {

    private final long position;

    /// @param position the offset of the invalid bytes from the reader's start
    /// @param problem a description of the problem
    public MalformedMessageException(long position, String problem) {
        super(problem + ", at byte " + position);
        this.position = position;
    }

    /// The offset of the invalid bytes from the reader's start.
    public long position() {
        return position;
    }
}
