package dev.odradek.broker.tier.bucket;

/// Locates the chunks of a segment in its `.log` object. All chunks but the last hold `chunkBytes`
/// of the segment. Their stored sizes are equal too, unless they are compressed.
sealed interface ChunkIndex {
    /// The size of a chunk before compression and encryption.
    int chunkBytes();

    int segmentBytes();

    /// Returns the position of a chunk in the object, or the object's size for [#count].
    long storedPosition(int chunk);

    default int count() {
        return Math.ceilDiv(segmentBytes(), chunkBytes());
    }

    default int originalBytes(int chunk) {
        return Math.min(chunkBytes(), segmentBytes() - chunk * chunkBytes());
    }

    default long storedBytes(int chunk) {
        return storedPosition(chunk + 1) - storedPosition(chunk);
    }

    default long objectBytes() {
        return storedPosition(count());
    }

    /// @param overheadBytes the bytes that encryption adds to each chunk, or 0
    record Fixed(int chunkBytes, int segmentBytes, int overheadBytes) implements ChunkIndex {
        @Override
        public long storedPosition(int chunk) {
            return Math.min((long) chunk * chunkBytes, segmentBytes) + (long) chunk * overheadBytes;
        }
    }

    /// @param positions one more than there are chunks; never modified
    record Variable(int chunkBytes, int segmentBytes, long[] positions) implements ChunkIndex {
        @Override
        public long storedPosition(int chunk) {
            return positions[chunk];
        }
    }
}
