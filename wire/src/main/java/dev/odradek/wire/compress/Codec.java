package dev.odradek.wire.compress;

import io.netty.buffer.ByteBuf;

/// A compression type together with its level.
///
/// @param level a level within the type's range, or its default; ignored for types without levels
public record Codec(Compression compression, int level) {
    public static final Codec NONE = of(Compression.NONE);

    public Codec {
        boolean known = level >= compression.levelMin() && level <= compression.levelMax();
        if (!known && level != compression.levelDefault()) {
            throw new IllegalArgumentException(
                    "Invalid " + compression.configName() + " compression level " + level);
        }
    }

    /// Returns the codec with the default level of the compression type.
    public static Codec of(Compression compression) {
        return new Codec(compression, compression.levelDefault());
    }

    /// Compresses a range of bytes as one complete stream.
    ///
    /// @param source the input; it is not retained, and its indexes are not moved
    /// @param at the absolute index of the first byte
    /// @param lengthBytes the number of bytes, which may be 0
    /// @param target receives the stream at its writer index, and grows as needed
    /// @throws CodecUnavailableException if the codec's library cannot be loaded
    public void compress(ByteBuf source, int at, int lengthBytes, ByteBuf target) {
        try {
            switch (compression) {
                case NONE -> target.writeBytes(source, at, lengthBytes);
                case GZIP -> Encoders.gzip(level, source, at, lengthBytes, target);
                case SNAPPY -> Encoders.snappy(source, at, lengthBytes, target);
                case LZ4 -> Encoders.lz4(level, source, at, lengthBytes, target);
                case ZSTD -> Encoders.zstd(level, source, at, lengthBytes, target);
            }
        } catch (LinkageError e) {
            throw new CodecUnavailableException(compression, e);
        }
    }
}
