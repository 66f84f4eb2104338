package dev.odradek.broker.mirror.compare;

/// The limits for reading the partitions of one comparison, which bound its memory and the duration
/// of its quick form.
///
/// @param lanes the most partitions that are read at once
/// @param sampleBytes the bytes after which a sample of a partition ends, in each cluster
/// @param firstKeysMax the most keys that a partition compares while others run too
record ReadPlan(int lanes, int fetchBytes, long sampleBytes, int firstKeysMax) {
    static final int FETCH_BYTES_MIN = 16 << 10;

    private static final int MIB = 1 << 20;
    private static final int LANES_PER_PARTITION_MAX = 8;
    private static final int FIRST_KEYS_MAX = 16_384;

    private static final int QUICK_LANES = 64;
    private static final int QUICK_TOTAL_BYTES = 128 * MIB;
    private static final int SAMPLE_BYTES_MAX = 4 * MIB;

    private static final int FULL_LANES = 32;
    private static final int FULL_FETCH_BYTES_MAX = 4 * MIB;

    /// @param partitions the number of partitions with offsets to compare
    static ReadPlan of(ComparisonOptions options, int partitions) {
        int lanes = options.isQuick() ? QUICK_LANES : FULL_LANES;
        int running = Math.clamp(partitions, 1, lanes);
        long sampleBytes = Long.MAX_VALUE;
        long fetchBytes = Math.min(FULL_LANES * MIB / running, FULL_FETCH_BYTES_MAX);
        if (options.isQuick()) {
            int share = QUICK_TOTAL_BYTES / Math.max(1, partitions);
            sampleBytes = Math.clamp(share, FETCH_BYTES_MIN, SAMPLE_BYTES_MAX);
            fetchBytes = Math.min(sampleBytes, MIB);
        }
        if (options.bytesPerSecond() > 0) {
            fetchBytes = Math.min(fetchBytes, options.bytesPerSecond() / running);
        }
        return new ReadPlan(
                lanes,
                (int) Math.max(fetchBytes, FETCH_BYTES_MIN),
                sampleBytes,
                Math.min(options.keysMax(), FIRST_KEYS_MAX));
    }

    /// Returns the lanes that a partition occupies: one for each megabyte that a batch may have.
    static int lanesOf(ComparedRange range) {
        return Math.clamp(range.batchBytesMax() / MIB, 1, LANES_PER_PARTITION_MAX);
    }

    /// Whether a sample that has read this much may fetch again.
    boolean allowsFetchAfter(long spentBytes) {
        return spentBytes <= sampleBytes - FETCH_BYTES_MIN;
    }
}
