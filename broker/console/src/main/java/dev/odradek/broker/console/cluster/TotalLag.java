package dev.odradek.broker.console.cluster;

import dev.odradek.broker.metrics.lag.Lag;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The lag of a group over several partitions. If the lag of a partition is unknown, so is the
/// total, but the other partitions still give a lower bound.
///
/// @param records the sum, or null if unknown
/// @param ms the maximum, or null if unknown
/// @param recordsMin the sum of the known values, or null if there is none
/// @param msMin the maximum of the known values, or null if there is none
public record TotalLag(
        @Nullable Long records,
        @Nullable Long ms,
        @Nullable Long recordsMin,
        @Nullable Long msMin) {
    public static final TotalLag UNKNOWN = new TotalLag(null, null, null, null);

    static TotalLag of(List<Lag> lags) {
        List<Long> records = lags.stream().map(Lag::records).filter(Objects::nonNull).toList();
        List<Long> ages = lags.stream().map(Lag::ms).filter(Objects::nonNull).toList();
        Long recordsMin = records.stream().reduce(Long::sum).orElse(null);
        Long msMin = ages.stream().reduce(Math::max).orElse(null);
        return new TotalLag(
                records.size() == lags.size() ? recordsMin : null,
                ages.size() == lags.size() ? msMin : null,
                recordsMin,
                msMin);
    }

    /// Returns this total for a group that may read further partitions.
    TotalLag asLowerBound() {
        return new TotalLag(null, null, recordsMin, msMin);
    }
}
