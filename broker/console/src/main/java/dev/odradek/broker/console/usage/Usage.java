package dev.odradek.broker.console.usage;

import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.broker.replica.usage.Rates;
import dev.odradek.broker.replica.usage.UsageReport.Remote;
import dev.odradek.wire.json.JsonObject;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The size and the traffic of a partition, or the sum over several. A figure is null if no broker
/// has reported any part of it.
///
/// @param sizeBytes the size of all replicas on the brokers' disks
/// @param records the distance between the log start offset and the high watermark, which includes
///   transaction markers and the records that compaction has removed
/// @param remote null unless an Odradek broker reports data in remote storage
/// @param isPartial whether a replica or a leader is missing from the figures
/// @param isEstimated whether `rates` come partly from the growth of logs, and so lack some bytes
///   out
public record Usage(
        @Nullable Long sizeBytes,
        @Nullable Long records,
        @Nullable Remote remote,
        @Nullable Rates rates,
        boolean isPartial,
        boolean isEstimated) {
    static final Usage NONE = new Usage(null, null, null, null, false, false);

    Usage plus(Usage other) {
        return new Usage(
                sum(sizeBytes, other.sizeBytes, Long::sum),
                sum(records, other.records, Long::sum),
                sum(remote, other.remote, Remote::plus),
                sum(rates, other.rates, Rates::plus),
                isPartial || other.isPartial,
                isEstimated || other.isEstimated);
    }

    Usage withRates(@Nullable Rates replaced, boolean areEstimated) {
        return new Usage(sizeBytes, records, remote, replaced, isPartial, areEstimated);
    }

    /// Adds two figures of which either may be unknown.
    static <T> @Nullable T sum(@Nullable T a, @Nullable T b, BinaryOperator<T> plus) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return plus.apply(a, b);
    }

    public JsonObject toJson() {
        return new JsonObject()
                .with("size", sizeBytes)
                .with("records", records)
                .with(
                        "remote",
                        remote == null
                                ? null
                                : new JsonObject()
                                        .with("size", remote.sizeBytes())
                                        .with("lag", remote.lagBytes()))
                .with("rates", rates == null ? null : toJson(rates))
                .with("partial", isPartial)
                .with("estimated", isEstimated);
    }

    static JsonObject toJson(Rates rates) {
        return new JsonObject()
                .with("bytesIn", Math.round(rates.bytesIn()))
                .with("bytesOut", Math.round(rates.bytesOut()))
                .with("recordsIn", round(rates.recordsIn()))
                .with("requests", round(rates.requests()));
    }

    /// Rounds to two decimal places, which keeps responses short.
    static double round(double value) {
        return Math.round(value * 100) / 100.0;
    }

    /// Adds the figures as columns by which a list can be sorted.
    public static <T> SortKeys<T> addSortKeys(SortKeys<T> keys, Function<T, Usage> usage) {
        return keys.<Long>with("size", each -> usage.apply(each).sizeBytes())
                .<Long>with("records", each -> usage.apply(each).records())
                .<Long>with("remoteSize", each -> usage.apply(each).remote(Remote::sizeBytes))
                .<Long>with("remoteLag", each -> usage.apply(each).remote(Remote::lagBytes))
                .<Double>with("bytesIn", each -> usage.apply(each).rate(Rates::bytesIn))
                .<Double>with("bytesOut", each -> usage.apply(each).rate(Rates::bytesOut))
                .<Double>with("recordsIn", each -> usage.apply(each).rate(Rates::recordsIn));
    }

    private @Nullable Long remote(Function<Remote, Long> figure) {
        return remote == null ? null : figure.apply(remote);
    }

    private @Nullable Double rate(Function<Rates, Double> figure) {
        return rates == null ? null : figure.apply(rates);
    }
}
