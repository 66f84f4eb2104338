package dev.odradek.log.compact;

/// The node's log cleaner settings, in Kafka's units.
///
/// @param enabled `log.cleaner.enable`
/// @param threads `log.cleaner.threads`: the number of logs cleaned concurrently
/// @param dedupeBufferBytes `log.cleaner.dedupe.buffer.size`, shared by all threads
/// @param loadFactor `log.cleaner.io.buffer.load.factor`: the maximum load of the dedupe buffer
/// @param ioBufferBytes `log.cleaner.io.buffer.size`, shared by all threads
/// @param ioBytesPerSecond `log.cleaner.io.max.bytes.per.second`, reads and writes combined
/// @param backoffMs `log.cleaner.backoff.ms`: the wait when there is nothing to clean
/// @param outputBytesMax the size at which the output continues in another segment
public record CleanerLimits(
        boolean enabled,
        int threads,
        long dedupeBufferBytes,
        double loadFactor,
        int ioBufferBytes,
        double ioBytesPerSecond,
        long backoffMs,
        int outputBytesMax) {
    private static final int IO_BUFFER_BYTES_MIN = 16 * 1024;

    /// Limits an output segment only to the size that its indexes can address.
    public CleanerLimits(
            boolean enabled,
            int threads,
            long dedupeBufferBytes,
            double loadFactor,
            int ioBufferBytes,
            double ioBytesPerSecond,
            long backoffMs) {
        this(
                enabled,
                threads,
                dedupeBufferBytes,
                loadFactor,
                ioBufferBytes,
                ioBytesPerSecond,
                backoffMs,
                Integer.MAX_VALUE);
    }

    /// Kafka's defaults.
    public static CleanerLimits defaults() {
        return new CleanerLimits(
                true, 1, 128 * 1024 * 1024, 0.9, 512 * 1024, Double.MAX_VALUE, 15_000);
    }

    /// Returns the size of one thread's offset map.
    long dedupeBytesPerThread() {
        return dedupeBufferBytes / Math.max(1, threads);
    }

    /// Returns the number of bytes that one thread reads or writes at a time.
    int chunkBytes() {
        return Math.max(IO_BUFFER_BYTES_MIN, ioBufferBytes / Math.max(1, threads) / 2);
    }
}
