package dev.odradek.wire.compress;

/// Signals that a codec's native library cannot be loaded. This is a problem of the installation,
/// not of the data.
public final class CodecUnavailableException extends RuntimeException {
    CodecUnavailableException(Compression compression, LinkageError cause) {
        super(
                compression.configName()
                        + " is unavailable on this node because its native library failed to"
                        + " load ("
                        + cause
                        + "): rebuild Odradek, which puts the library into"
                        + " broker/target/native, or allow execution of files in "
                        + System.getProperty("java.io.tmpdir"),
                cause);
    }
}
