package dev.odradek.broker.metrics.text;

import java.util.Locale;

/// What Prometheus is told of the numbers of a family.
enum SeriesType {
    COUNTER,
    GAUGE,
    SUMMARY,
    UNTYPED;

    /// As the format writes it.
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
