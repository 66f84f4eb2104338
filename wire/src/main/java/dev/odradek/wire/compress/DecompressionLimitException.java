package dev.odradek.wire.compress;

/// Signals that compressed data expands beyond the reader's limit.
public final class DecompressionLimitException extends RuntimeException {

    public DecompressionLimitException(Compression compression, long outputBytesMax) {
        super(
                compression.configName()
                        + " data decompresses to more than "
                        + outputBytesMax
                        + " bytes");
    }
}
