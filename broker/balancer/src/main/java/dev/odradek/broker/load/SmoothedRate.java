package dev.odradek.broker.load;

/// An exponentially weighted average of a rate. It averages only over the time that was measured,
/// so it is accurate from the first interval on, instead of rising from zero.
final class SmoothedRate {
    /// The age at which an interval has about a third of its original weight.
    static final long WINDOW_MS = 60_000;

    private double weightedBytes;
    private double weightedMs;

    void add(long bytes, long elapsedMs) {
        double decay = StrictMath.exp(-(double) elapsedMs / WINDOW_MS);
        weightedBytes = weightedBytes * decay + (double) bytes;
        weightedMs = weightedMs * decay + (double) elapsedMs;
    }

    void reset() {
        weightedBytes = 0;
        weightedMs = 0;
    }

    /// Returns 0 if nothing was measured.
    long perSecond() {
        return weightedMs == 0 ? 0 : Math.round(1_000 * weightedBytes / weightedMs);
    }
}
