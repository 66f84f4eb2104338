package dev.odradek.compat.traffic;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// For how long partitions went without an acknowledgement.
public final class Silences {
    private static final double NANOS_PER_MS = 1e6;

    /// When each partition had acknowledgements, in order, nano time.
    private final List<long[]> partitions;

    private Silences(List<long[]> partitions) {
        this.partitions = partitions;
    }

    /// Those of partitions to which nobody writes any longer.
    ///
    /// @param strands all that were sent to them
    static Silences of(Collection<Strand> strands) {
        return new Silences(
                strands.stream().collect(Collectors.groupingBy(Strand::partition)).values().stream()
                        .map(Silences::acknowledgements)
                        .toList());
    }

    /// Those between other signs of progress.
    ///
    /// @param partitions when each partition had some, in order, nano time
    static Silences between(List<long[]> partitions) {
        return new Silences(partitions);
    }

    private static long[] acknowledgements(Collection<Strand> strands) {
        return strands.stream()
                .flatMapToLong(strand -> Arrays.stream(strand.acknowledgements()))
                .sorted()
                .toArray();
    }

    /// The longest time, in ms, that passed between two acknowledgements of one partition, the
    /// second of them at or after `from` and the first before `until`; all nano time.
    public double longestOfOneMs(long from, long until) {
        return partitions.stream().mapToDouble(one -> longestMs(one, from, until)).max().orElse(0);
    }

    /// The same for all partitions together: nobody had an acknowledgement.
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
