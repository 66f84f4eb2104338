package dev.odradek.wire.compress;

/// Signals compressed data that is malformed: corrupt, truncated or malicious.
public final class MalformedCompressionException extends RuntimeException {
    private final transient Compression compression;
    private final long position;

    /// @param position the number of compressed bytes that the codec had consumed
    public MalformedCompressionException(Compression compression, long position, String problem) {
        super(compression.configName() + " at byte " + position + ": " + problem);
        this.compression = compression;
        this.position = position;
    }

    MalformedCompressionException(
            Compression compression, long position, String problem, Throwable cause) {
        this(compression, position, problem);
        initCause(cause);
    }

    Compression compression() {
        return compression;
    }

    long position() {
        return position;
    }
}
