package dev.odradek.log.segment;

import java.util.random.RandomGenerator;

/// The settings for rolling and indexing segments.
///
/// @param segmentBytes `segment.bytes`
/// @param segmentMs `segment.ms`
/// @param jitterMs `segment.jitter.ms`, at most `segment.ms`
/// @param indexBytes `segment.index.bytes`, per index
/// @param indexIntervalBytes `index.interval.bytes`
/// @param preallocate `preallocate`
public record SegmentConfig(
        int segmentBytes,
        long segmentMs,
        long jitterMs,
        int indexBytes,
        int indexIntervalBytes,
        boolean preallocate) {
    /// Kafka's defaults.
    public static final SegmentConfig DEFAULTS =
            new SegmentConfig(
                    1024 * 1024 * 1024, 7L * 24 * 60 * 60 * 1000, 0, 10 * 1024 * 1024, 4096, false);

    public SegmentConfig withSegmentBytes(int other) {
        return new SegmentConfig(
                other, segmentMs, jitterMs, indexBytes, indexIntervalBytes, preallocate);
    }

    public SegmentConfig withSegmentMs(long other) {
        return new SegmentConfig(
                segmentBytes, other, jitterMs, indexBytes, indexIntervalBytes, preallocate);
    }

    public SegmentConfig withIndexIntervalBytes(int other) {
        return new SegmentConfig(segmentBytes, segmentMs, jitterMs, indexBytes, other, preallocate);
    }

    /// Returns a random jitter, which is subtracted from the roll time of a segment. Source: Kafka
    /// 4.3.1 LogConfig.randomSegmentJitter.
    public long randomJitterMs(RandomGenerator random) {
        return jitterMs <= 0 ? 0 : random.nextLong(jitterMs);
    }
}
