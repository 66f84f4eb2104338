package dev.odradek.broker.metrics.text;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricName;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.partition.metrics.PartitionSources;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes all metrics of a registry under the names of one [Naming]. The series names of a
/// [MetricSource] are computed once, when it first has a metric. After that, writing a series only
/// copies prepared text.
///
/// Thread-safe.
final class RegistryText {
    private static final Logger log = LoggerFactory.getLogger(RegistryText.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    private final Metrics metrics;
    private final Naming naming;

    // Guarded by this. The registry always passes the same MetricName instance for a kind.
    private final Map<MetricName, Kind> kinds = new IdentityHashMap<>();
    private final Map<String, List<Part>> families = new LinkedHashMap<>();

    /// The columns of one kind of metric, and the sources whose series names have been computed.
    /// The sources may differ in their attributes.
    ///
    /// @param columns by attribute; empty for an attribute that is not exported
    private record Kind(Set<MetricSource> sources, Map<String, Optional<Column>> columns) {
        Kind() {
            this(Collections.newSetFromMap(new IdentityHashMap<>(1)), new HashMap<>());
        }
    }

    /// One attribute of all metrics of a kind.
    private record Column(Series series, String attribute, LineTemplate line, byte[] heading) {}

    /// One source's contribution to a family. For example, `BytesInPerSec` has a broker-wide part
    /// and a per-topic part.
    private record Part(MetricSource source, Column column) {}

    RegistryText(Metrics metrics, Naming naming) {
        this.metrics = metrics;
        this.naming = naming;
    }

    void write(TextWriter out) {
        var tables = new HashMap<PartitionSources<?>, PartitionLines>();
        for (List<Part> family : families()) {
            out.bytes(family.getFirst().column().heading());
            for (Part part : family) {
                if (part.source() instanceof PartitionSources<?>.Source source) {
                    tables.computeIfAbsent(source.owner(), all -> new PartitionLines(all.table()))
                            .write(out, part.column().line(), source.column());
                } else {
                    part.source()
                            .forEach((metric, values) -> write(out, part.column(), metric, values));
                }
            }
        }
    }

    private synchronized List<List<Part>> families() {
        metrics.forEach((name, sources) -> {
            Kind kind = kinds.computeIfAbsent(name, _ -> new Kind());
            if (kind.sources().size() < sources.size()) {
                sources.stream()
                        .filter(source -> !kind.sources().contains(source))
                        .forEach(source -> name(name, kind, source));
            }
        });
        return List.copyOf(families.values());
    }

    private void name(MetricName name, Kind kind, MetricSource source) {
        source.forEach((metric, _) -> {
            if (kind.sources().add(source)) {
                for (String attribute : metric.attributes()) {
                    kind.columns()
                            .computeIfAbsent(attribute, _ -> column(name, attribute))
                            .ifPresent(column -> add(new Part(source, column)));
                }
            }
        });
    }

    private void add(Part part) {
        families.computeIfAbsent(part.column().series().name(), _ -> new CopyOnWriteArrayList<>())
                .add(part);
    }

    private Optional<Column> column(MetricName kind, String attribute) {
        return Optional.ofNullable(naming.of(kind, attribute))
                .map(series -> column(kind, attribute, series));
    }

    private static Column column(MetricName kind, String attribute, Series series) {
        List<String> labels = new ArrayList<>(series.labels());
        if (series.isLabel()) {
            labels.add(attribute.replace('-', '_'));
        }
        return new Column(
                series,
                attribute,
                new LineTemplate(series.name(), labels, series.constantLabel()),
                MetricFamily.heading(series.name(), series.type(), kind + " " + attribute));
    }

    private static void write(TextWriter out, Column column, Metric metric, String... values) {
        switch (read(metric, column.attribute())) {
            case Double number -> column.line().write(out, number.doubleValue(), values);
            case Float number -> column.line().write(out, number.doubleValue(), values);
            case Number number -> column.line().write(out, number.longValue(), values);
            case Boolean yes -> column.line().write(out, yes ? 1 : 0, values);
            case String text when column.series().isLabel() -> {
                String[] all = new String[values.length + 1];
                System.arraycopy(values, 0, all, 0, values.length);
                all[values.length] = text;
                column.line().write(out, 1, all);
            }
            // Other text values are not exported.
            case null, default -> {}
        }
    }

    /// @return null if the metric cannot be read, so that the other metrics are still written
    private static @Nullable Object read(Metric metric, String attribute) {
        try {
            return metric.read(attribute);
        } catch (RuntimeException e) {
            failures.error(
                    "Failed to read metric attribute " + attribute + "; the scrape omits it", e);
            return null;
        }
    }
}
