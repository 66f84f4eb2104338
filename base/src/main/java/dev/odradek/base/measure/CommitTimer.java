package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;

/// Measures the time from an append to its commit. Only one append is timed at a time; appends in
/// the meantime are not sampled.
///
/// Not thread-safe: used only on the thread that appends.
public final class CommitTimer {
    private static final long NONE = -1;

    private final Clock clock;
    private final Histogram micros;
    private long timedOffset = NONE;
    private long sinceNanos;

    /// @param micros receives the commit times, in microseconds
    public CommitTimer(Clock clock, Histogram micros) {
        this.clock = clock;
        this.micros = micros;
    }

    /// @param endOffset the offset after the last appended record
    public void appended(long endOffset) {
        if (timedOffset == NONE) {
            timedOffset = endOffset;
            sinceNanos = clock.nanoTime();
        }
    }

    /// @param highWatermark the current high watermark
    public void committed(long highWatermark) {
        if (timedOffset != NONE && highWatermark >= timedOffset) {
            micros.recordMicrosSince(sinceNanos);
            timedOffset = NONE;
        }
    }

    /// Abandons the current measurement, because the outcome of the append can no longer be known.
    public void reset() {
        timedOffset = NONE;
    }
}
