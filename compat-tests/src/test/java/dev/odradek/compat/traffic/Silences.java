package dev.odradek.compat.traffic;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// The intervals in which partitions received no acknowledgment.
public final class Silences {
    private static final double NANOS_PER_MS = 1e6;

    /// For each partition, the sorted nano times of its acknowledgments.
    private final List<long[]> partitions;

    private Silences(List<long[]> partitions) {
        this.partitions = partitions;
    }

    /// Returns the intervals of partitions that are no longer written to.
    ///
    /// @param strands all strands that were sent to the partitions
    static Silences of(Collection<Strand> strands) {
        return new Silences(
                strands.stream().collect(Collectors.groupingBy(Strand::partition)).values().stream()
                        .map(Silences::acknowledgements)
                        .toList());
    }

    /// Returns the intervals between other signs of progress.
    ///
    /// @param partitions for each partition, the sorted nano times at which it made progress
    static Silences between(List<long[]> partitions) {
        return new Silences(partitions);
    }

    private static long[] acknowledgements(Collection<Strand> strands) {
        return strands.stream()
                .flatMapToLong(strand -> Arrays.stream(strand.acknowledgements()))
                .sorted()
                .toArray();
    }

    /// Returns the longest interval in ms between two acknowledgments of any one partition, among
    /// the intervals that end at or after `from` and start before `until` (both in nano time).
    public double longestOfOneMs(long from, long until) {
        return partitions.stream().mapToDouble(one -> longestMs(one, from, until)).max().orElse(0);
    }

    /// Like [#longestOfOneMs], for intervals in which no partition received an acknowledgment.
    public double longestOfAllMs(long from, long until) {
        long[] all = partitions.stream().flatMapToLong(LongStream::of).sorted().toArray();
        return longestMs(all, from, until);
    }

    private static double longestMs(long[] sorted, long from, long until) {
        long longest = 0;
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i] >= from && sorted[i - 1] < until) {
                longest = Math.max(longest, sorted[i] - sorted[i - 1]);
            }
        }
        return longest / NANOS_PER_MS;
    }
}
