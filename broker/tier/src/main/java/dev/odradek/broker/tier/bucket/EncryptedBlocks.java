package dev.odradek.broker.tier.bucket;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/// The checksums of the blocks of a segment file that one upload has encrypted. Thread-safe.
///
/// A retry encrypts its chunks again with the same key and IVs, and the file may have been
/// truncated and appended to since. Two different plaintexts under one IV would reveal their XOR
/// and GCM's authentication key, so a changed block must never be encrypted.
final class EncryptedBlocks {
    private final Path file;
    private final Map<Long, Long> checksumsByPosition = new ConcurrentHashMap<>();

    EncryptedBlocks(Path file) {
        this.file = file;
    }

    /// Records a block before it is encrypted, without consuming the buffer.
    ///
    /// @throws IOException if the block had other content earlier
    void add(long position, ByteBuffer block) throws IOException {
        var checksum = new CRC32C();
        checksum.update(block.duplicate());
        Long earlier = checksumsByPosition.putIfAbsent(position, checksum.getValue());
        if (earlier != null && earlier != checksum.getValue()) {
            throw new IOException(file + " changed during the copy");
        }
    }
}
