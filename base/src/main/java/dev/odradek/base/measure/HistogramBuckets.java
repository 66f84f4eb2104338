package dev.odradek.base.measure;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// Records values for a [Histogram] without locking, so recording is cheap at high rates. Not
/// thread-safe.
///
/// Bucket widths grow with the values, so that the error of a quantile is at most 3%. A value stops
/// counting toward quantiles after 2.5 to 5 minutes.
public final class HistogramBuckets {
    private static final long HALF_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(150);

    /// The base-2 logarithm of the number of buckets per doubling of the value.
    private static final int SUB_BUCKET_BITS = 4;

    private int[] current = {};
    private int[] previous = {};
    private long currentSinceNanos;
    private long count;
    private long min = Long.MAX_VALUE;
    private long max;
    private double sum;
    private double sumOfSquares;

    /// @param nowNanos the current time, from the clock that later calls use
    public HistogramBuckets(long nowNanos) {
        currentSinceNanos = nowNanos;
    }

    /// @param value 0 or more; a negative value counts as 0
    public void record(long value, long nowNanos) {
        if (nowNanos - currentSinceNanos >= HALF_WINDOW_NANOS) {
            rotate(nowNanos);
        }
        long recorded = Math.max(0, value);
        int bucket = bucket(recorded);
        if (bucket >= current.length) {
            current = Arrays.copyOf(current, bucket + (1 << SUB_BUCKET_BITS));
        }
        current[bucket]++;
        count++;
        min = Math.min(min, recorded);
        max = Math.max(max, recorded);
        sum += recorded;
        sumOfSquares += (double) recorded * recorded;
    }

    private void rotate(long nowNanos) {
        int[] old = previous;
        previous = nowNanos - currentSinceNanos < 2 * HALF_WINDOW_NANOS ? current : new int[0];
        Arrays.fill(old, 0);
        current = old;
        currentSinceNanos = nowNanos;
    }

    /// Merges these counts into `total` for a read.
    public void addTo(HistogramBuckets total, long nowNanos) {
        if (count == 0) {
            return;
        }
        long ageNanos = nowNanos - currentSinceNanos;
        if (ageNanos < HALF_WINDOW_NANOS) {
            total.addBuckets(previous);
        }
        if (ageNanos < 2 * HALF_WINDOW_NANOS) {
            total.addBuckets(current);
        }
        total.count += count;
        total.min = Math.min(total.min, min);
        total.max = Math.max(total.max, max);
        total.sum += sum;
        total.sumOfSquares += sumOfSquares;
    }

    private void addBuckets(int[] counts) {
        if (counts.length > current.length) {
            current = Arrays.copyOf(current, counts.length);
        }
        for (int i = 0; i < counts.length; i++) {
            current[i] += counts[i];
        }
    }

    /// Returns the bucket of a value. Small values have a bucket each; above those, each doubling
    /// has 16 buckets.
    private static int bucket(long value) {
        int doublings = Long.SIZE - Long.numberOfLeadingZeros(value >> SUB_BUCKET_BITS);
        if (doublings == 0) {
            return (int) value;
        }
        return ((doublings - 1) << SUB_BUCKET_BITS) + (int) (value >> (doublings - 1));
    }

    /// Returns the midpoint of a bucket's value range.
    private static double midpoint(int bucket) {
        int doublings = bucket >> SUB_BUCKET_BITS;
        if (doublings == 0) {
            return bucket;
        }
        long width = 1L << (doublings - 1);
        long first = bucket - ((doublings - 1L) << SUB_BUCKET_BITS);
        return first * width + (width - 1) / 2.0;
    }

    /// Returns a quantile of the values of the last few minutes.
    ///
    /// @param quantile from 0 to 1
    /// @return 0 if there were no values
    double quantile(double quantile) {
        long recent = 0;
        for (int count : current) {
            recent += count;
        }
        long rank = Math.max(1, (long) Math.ceil(quantile * recent));
        for (int i = 0; i < current.length; i++) {
            rank -= current[i];
            if (rank <= 0) {
                return Math.min(midpoint(i), max);
            }
        }
        return 0;
    }

    long count() {
        return count;
    }

    double mean() {
        return count == 0 ? 0 : sum / count;
    }

    double deviation() {
        if (count < 2) {
            return 0;
        }
        double squares = sumOfSquares - sum * sum / count;
        return Math.sqrt(Math.max(0, squares) / (count - 1));
    }

    double min() {
        return count == 0 ? 0 : min;
    }

    double max() {
        return max;
    }
}
