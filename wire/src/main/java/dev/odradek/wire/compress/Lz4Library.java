package dev.odradek.wire.compress;

import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/// The fastest implementations of lz4-java, loaded on first use. Each lookup takes a global lock.
final class Lz4Library {
    static final LZ4Factory FACTORY = LZ4Factory.fastestInstance();
    static final XXHash32 HASH = XXHashFactory.fastestInstance().hash32();

    private Lz4Library() {}

    /// As in Kafka, the default level selects the fast compressor, which has no levels.
    static LZ4Compressor compressor(int level) {
        return level == Compression.LZ4.levelDefault()
                ? FACTORY.fastCompressor()
                : FACTORY.highCompressor(level);
    }
}
