package dev.odradek.broker.tier.bucket;

import dev.odradek.base.disk.DiskFile;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// The `.log` object of a segment that is not compressed. Its size is known in advance, so a store
/// can send any part of it straight from the file.
///
/// @param cipher null if the segment is not encrypted
record UncompressedContent(
        DiskFile file,
        ChunkIndex.Fixed chunks,
        @Nullable SegmentCipher cipher,
        EncryptedBlocks encryptedBlocks)
        implements ObjectStore.Content {
    @Override
    public long sizeBytes() {
        return chunks.objectBytes();
    }

    @Override
    public InputStream open(long position, long sizeBytes) throws IOException {
        if (cipher == null) {
            return FileRangeStream.borrowing(file, position, sizeBytes);
        }
        int firstChunk = (int) (position / (chunks.chunkBytes() + chunks.overheadBytes()));
        var encoder = new ChunkEncoder(file, chunks, firstChunk, false, cipher, encryptedBlocks);
        encoder.skipNBytes(position - chunks.storedPosition(firstChunk));
        return new BulkInputStream() {
            private long leftBytes = sizeBytes;

            @Override
            protected int readSome(byte[] target, int at, int lengthBytes) throws IOException {
                if (leftBytes == 0) {
                    return -1;
                }
                int count = encoder.read(target, at, (int) Math.min(lengthBytes, leftBytes));
                leftBytes -= count;
                return count;
            }

            @Override
            public void close() {
                encoder.close();
            }
        };
    }
}
