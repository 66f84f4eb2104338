package dev.odradek.broker.tier.read;

/// How much a [ReadStream] downloads. The window starts empty, so a seek costs one small range. It
/// then grows with what the reader has consumed, up to the stream's share of the memory.
///
/// @param windowBytes the limit of what is downloaded or in flight, and not yet read
/// @param rangeBytes the size of one request
record ReadAhead(long windowBytes, int rangeBytes) {
    static final int RANGES_MAX = 4;
    static final int RANGE_BYTES_MAX = 8 * 1024 * 1024;

    /// The consumers' default `max.partition.fetch.bytes`. If there are more streams than ranges of
    /// this size fit in memory, they take turns, because smaller requests would mostly pay latency.
    static final int FIRST_RANGE_BYTES = 1024 * 1024;

    private static final int RANGE_BYTES_MIN = 64 * 1024;

    /// @param passedBytes the bytes that the stream's readers have consumed
    /// @param shareBytes the stream's share of the memory and of the fetch quota
    /// @param readBytesMax the largest size that a reader has requested
    static ReadAhead of(long passedBytes, long shareBytes, int readBytesMax) {
        long window = Math.min(2 * passedBytes, Math.min(shareBytes, RANGES_MAX * RANGE_BYTES_MAX));
        int smallest =
                Math.clamp(Math.max(shareBytes, readBytesMax), RANGE_BYTES_MIN, FIRST_RANGE_BYTES);
        return new ReadAhead(window, Math.clamp(window / 2, smallest, RANGE_BYTES_MAX));
    }

    /// Returns how much to keep behind the foremost reader, for readers that follow closely and for
    /// the redeliveries of share groups.
    long behindBytes() {
        return windowBytes / RANGES_MAX;
    }
}
