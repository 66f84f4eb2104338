package dev.odradek.broker.metrics.text;

import java.util.Locale;

/// The Prometheus type of a metric family.
enum SeriesType {
    COUNTER,
    GAUGE,
    SUMMARY,
    UNTYPED;

    /// The type as written in a TYPE line.
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
