package dev.odradek.controller.balance.slow;

import dev.odradek.balance.report.SlownessReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/// Finds the brokers whose fetches or flushes are much slower than those of the other brokers.
///
/// A broker's fetch latency is the highest one that a majority of its partners confirm, and at
/// least two of them. One bad link therefore does not raise it, and neither does a slow partner, to
/// which every broker looks slow.
final class LatencyOutliers {
    private static final int SLOW_MS = 200;
    private static final long TIMES_MEDIAN = 5;
    private static final int WITNESSES_MIN = 2;

    private LatencyOutliers() {}

    /// Returns the symptom of each outlier, by broker ID.
    ///
    /// @param reports the latest report of each broker
    /// @param isActive other brokers neither report nor count
    static SortedMap<Integer, String> find(
            SortedMap<Integer, SlownessReport> reports, IntPredicate isActive) {
        var witnessed = new TreeMap<Integer, List<Integer>>();
        var flushMs = new TreeMap<Integer, Integer>();
        var directories = new TreeMap<Integer, String>();
        reports.forEach((reporter, report) -> {
            if (!isActive.test(reporter)) {
                return;
            }
            // A broker with wrong credentials, for example, gets no response from any partner.
            boolean isCutOff =
                    report.fetchMs().values().stream()
                            .allMatch(ms -> ms >= SlownessReport.NO_RESPONSE_MS);
            report.fetchMs()
                    .forEach((partner, ms) -> {
                        if (!isCutOff && !partner.equals(reporter) && isActive.test(partner)) {
                            witnessed.computeIfAbsent(partner, _ -> new ArrayList<>()).add(ms);
                        }
                    });
            SlownessReport.Flush flush = report.flush();
            if (flush != null) {
                flushMs.put(reporter, flush.latencyMs());
                directories.put(reporter, flush.directory());
            }
        });
        var fetchMs = new TreeMap<Integer, Integer>();
        witnessed.forEach((brokerId, latencies) -> fetchMs.put(brokerId, lowerMedian(latencies)));
        var symptoms = outliers(fetchMs, _ -> "Fetches from this broker");
        symptoms.keySet()
                .removeIf(id -> witnessed.getOrDefault(id, List.of()).size() < WITNESSES_MIN);
        // A slow disk also explains slow fetches, so it is the more useful reason.
        symptoms.putAll(outliers(flushMs, id -> "Flushes in " + directories.get(id)));
        return symptoms;
    }

    /// Returns the highest value that more than half of the values reach.
    private static int lowerMedian(Collection<Integer> values) {
        return values.stream().sorted().toList().get((values.size() - 1) / 2);
    }

    private static SortedMap<Integer, String> outliers(
            Map<Integer, Integer> latencies, IntFunction<String> subject) {
        var symptoms = new TreeMap<Integer, String>();
        if (latencies.isEmpty()) {
            return symptoms;
        }
        // With two brokers, the lower median is the latency of the faster one.
        int medianMs = lowerMedian(latencies.values());
        latencies.forEach((brokerId, ms) -> {
            if (ms > SLOW_MS && ms > TIMES_MEDIAN * medianMs) {
                symptoms.put(
                        brokerId,
                        "%s take %s ms; the cluster's median is %s ms."
                                .formatted(subject.apply(brokerId), ms, medianMs));
            }
        });
        return symptoms;
    }
}
