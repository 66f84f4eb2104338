package dev.odradek.broker.console.usage;

import dev.odradek.broker.replica.usage.Rates;
import dev.odradek.broker.replica.usage.TrafficHistory;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Merges the traffic histories of brokers into the points of the overview's charts.
final class TrafficChart {
    private TrafficChart() {}

    /// Returns one list for each rate, with a point for each `stepMs`, oldest first. The lists
    /// begin where the longest history begins. `brokers` counts the histories that cover each
    /// point, which is less than the number of brokers before one of them started.
    static JsonObject of(Collection<TrafficHistory> histories, long nowMs) {
        long stepMs = TrafficHistory.INTERVAL_MS;
        // Points at fixed times keep their values from one response to the next.
        long endMs = Math.ceilDiv(nowMs, stepMs) * stepMs;
        var points = new ArrayList<Rates>();
        var brokers = new ArrayList<Integer>();
        for (long fromMs = endMs - TrafficHistory.SPAN_MS; fromMs < endMs; fromMs += stepMs) {
            Rates sum = Rates.ZERO;
            int count = 0;
            for (TrafficHistory history : histories) {
                // The last step has only just begun, which is too short for an average.
                Rates rates =
                        fromMs + stepMs == endMs
                                ? history.current()
                                : history.between(fromMs, fromMs + stepMs);
                if (rates != null) {
                    sum = sum.plus(rates);
                    count++;
                }
            }
            if (count > 0) {
                points.add(sum);
                brokers.add(count);
            }
        }
        return new JsonObject()
                .with("stepMs", stepMs)
                .with("brokers", brokers)
                .with("bytesIn", series(points, Rates::bytesIn))
                .with("bytesOut", series(points, Rates::bytesOut))
                .with("recordsIn", series(points, Rates::recordsIn))
                .with("requests", series(points, Rates::requests));
    }

    private static List<Double> series(List<Rates> points, ToDoubleFunction<Rates> rate) {
        return points.stream().map(each -> Usage.round(rate.applyAsDouble(each))).toList();
    }
}
