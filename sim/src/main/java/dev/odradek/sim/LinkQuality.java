package dev.odradek.sim;

import java.util.random.RandomGenerator;

/// The behavior of one direction of a link between two hosts.
///
/// @param minDelayNanos the minimum delay of every frame
/// @param meanExtraNanos the mean of the additional, exponentially distributed delay
/// @param lossProbability the probability that a frame is retransmitted, which delays all later
///   frames
/// @param resetProbability the probability that a frame causes a connection reset
public record LinkQuality(
        long minDelayNanos, long meanExtraNanos, double lossProbability, double resetProbability) {
    /// A link between hosts in the same rack.
    public static final LinkQuality GOOD = new LinkQuality(50_000, 50_000, 0, 0);

    private static final long RETRANSMIT_NANOS = 200_000_000;

    long drawDelayNanos(RandomGenerator random) {
        long nanos = minDelayNanos;
        if (meanExtraNanos > 0) {
            nanos += (long) (-Math.log(1 - random.nextDouble()) * meanExtraNanos);
        }
        for (long wait = RETRANSMIT_NANOS;
                lossProbability > 0 && random.nextDouble() < lossProbability;
                wait *= 2) {
            nanos += wait;
        }
        return nanos;
    }
}
