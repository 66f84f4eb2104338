package dev.odradek.broker.replica.usage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The traffic counters of one broker during the last hour. The counters are cumulative, so the
/// average between any two samples is exact, however far apart they are.
///
/// Immutable.
///
/// @param samples oldest first
public record TrafficHistory(List<Sample> samples) {
    public static final TrafficHistory EMPTY = new TrafficHistory(List.of());
    public static final long SPAN_MS = TimeUnit.HOURS.toMillis(1);
    public static final long INTERVAL_MS = 10_000;

    /// The current rates are averaged over at least this time, so that they do not jump with each
    /// batch.
    private static final long CURRENT_MS = INTERVAL_MS / 2;

    /// An average over a longer time is not current. It exceeds the interval at which an open
    /// console samples a broker that does not sample itself.
    private static final long CURRENT_MS_MAX = TimeUnit.MINUTES.toMillis(2);

    /// @param atMs the time on the monotonic clock of the node that holds the sample
    public record Sample(long atMs, long bytesIn, long bytesOut, long recordsIn, long requests) {
        Rates since(Sample earlier) {
            return new Rates(
                            bytesIn - earlier.bytesIn,
                            bytesOut - earlier.bytesOut,
                            recordsIn - earlier.recordsIn,
                            requests - earlier.requests)
                    .times(1000.0 / Math.max(1, atMs - earlier.atMs));
        }
    }

    /// Returns this history with a newer sample. Only the last sample may be less than
    /// [#INTERVAL_MS] after its predecessor, which bounds the size however often this is called.
    public TrafficHistory with(Sample next) {
        if (!samples.isEmpty() && next.atMs() - samples.getLast().atMs() > SPAN_MS) {
            // An average over a longer gap says nothing about the last hour.
            return EMPTY.with(next);
        }
        int to = samples.size();
        if (to >= 2 && samples.get(to - 1).atMs() - samples.get(to - 2).atMs() < INTERVAL_MS) {
            to--;
        }
        int from = 0;
        while (from + 1 < to && next.atMs() - samples.get(from + 1).atMs() >= SPAN_MS) {
            from++;
        }
        var kept = new ArrayList<Sample>(to - from + 1);
        kept.addAll(samples.subList(from, to));
        kept.add(next);
        return new TrafficHistory(kept);
    }

    /// Returns the rates of the seconds before the last sample, or null without two recent samples.
    public @Nullable Rates current() {
        if (samples.size() < 2) {
            return null;
        }
        Sample last = samples.getLast();
        int from = indexAt(last.atMs() - CURRENT_MS);
        if (last.atMs() - samples.get(from).atMs() > CURRENT_MS_MAX) {
            from++;
        }
        return from == samples.size() - 1 ? null : last.since(samples.get(from));
    }

    /// Returns the average rates in the part of an interval that the samples cover, the current
    /// rates for an interval after the last sample, and null for one before the first.
    public @Nullable Rates between(long fromMs, long toMs) {
        if (samples.size() < 2 || toMs <= samples.getFirst().atMs()) {
            return null;
        }
        if (fromMs >= samples.getLast().atMs()) {
            return current();
        }
        Rates sum = Rates.ZERO;
        long coveredMs = 0;
        for (int i = indexAt(fromMs); i + 1 < samples.size() && samples.get(i).atMs() < toMs; i++) {
            Sample earlier = samples.get(i);
            Sample later = samples.get(i + 1);
            long overlapMs = Math.min(toMs, later.atMs()) - Math.max(fromMs, earlier.atMs());
            sum = sum.plus(later.since(earlier).times((double) overlapMs));
            coveredMs += overlapMs;
        }
        return sum.times(1.0 / Math.max(1, coveredMs));
    }

    /// Returns the index of the last sample at or before `atMs`, or 0 if there is none.
    private int indexAt(long atMs) {
        int low = 0;
        int high = samples.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (samples.get(middle).atMs() <= atMs) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
