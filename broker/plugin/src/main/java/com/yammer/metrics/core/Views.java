package com.yammer.metrics.core;

import com.yammer.metrics.reporting.JmxReporter;
import com.yammer.metrics.stats.Sample;
import com.yammer.metrics.stats.Snapshot;
import java.lang.reflect.Proxy;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/// Read-only views of the node's metrics, as instances of the Yammer Metrics classes that Apache
/// Kafka's broker uses. The views record nothing themselves. This class is in the Yammer package
/// because those classes can be extended only from within it.
///
/// JMX already has the node's metrics, so the views are hidden from the library's [JmxReporter].
///
/// Thread-safe.
@NullMarked
public final class Views {
    /// Supplies the values of a view.
    public interface Source {
        /// @param attribute the JMX attribute name, such as `OneMinuteRate`
        Object read(String attribute);

        /// @param quantile from 0 to 1
        double quantile(double quantile);

        private double number(String attribute) {
            return ((Number) read(attribute)).doubleValue();
        }
    }

    /// A no-op executor for the library's tick task, which a view does not need.
    private static final ScheduledExecutorService NO_THREAD =
            (ScheduledExecutorService)
                    Proxy.newProxyInstance(
                            Views.class.getClassLoader(),
                            new Class<?>[] {ScheduledExecutorService.class},
                            (_, _, _) -> null);

    private Views() {}

    /// Adds a view to `registry`, unless it already has a metric with that name.
    public static void add(MetricsRegistry registry, MetricName name, Metric view) {
        var _ = registry.getOrAdd(name, view);
    }

    public static Metric gauge(Source source) {
        return new GaugeView(source);
    }

    public static Metric meter(Source source) {
        return new MeterView(source);
    }

    public static Metric histogram(Source source) {
        return new HistogramView(source);
    }

    public static Metric timer(Source source) {
        return new TimerView(source);
    }

    private static boolean isSeenBy(MetricProcessor<?> processor) {
        return !(processor instanceof JmxReporter);
    }

    private static final class GaugeView extends Gauge<Object> {
        private final Source source;

        GaugeView(Source source) {
            this.source = source;
        }

        @Override
        public Object value() {
            return source.read("Value");
        }

        @Override
        public <T> void processWith(MetricProcessor<T> processor, MetricName name, T context)
                throws Exception {
            if (isSeenBy(processor)) {
                super.processWith(processor, name, context);
            }
        }
    }

    private static final class MeterView extends Meter {
        private final Source source;

        MeterView(Source source) {
            super(
                    NO_THREAD,
                    source.read("EventType").toString(),
                    (TimeUnit) source.read("RateUnit"),
                    Clock.defaultClock());
            this.source = source;
        }

        @Override
        public long count() {
            return (long) source.number("Count");
        }

        @Override
        public double meanRate() {
            return source.number("MeanRate");
        }

        @Override
        public double oneMinuteRate() {
            return source.number("OneMinuteRate");
        }

        @Override
        public double fiveMinuteRate() {
            return source.number("FiveMinuteRate");
        }

        @Override
        public double fifteenMinuteRate() {
            return source.number("FifteenMinuteRate");
        }

        @Override
        public void stop() {}

        @Override
        public <T> void processWith(MetricProcessor<T> processor, MetricName name, T context)
                throws Exception {
            if (isSeenBy(processor)) {
                super.processWith(processor, name, context);
            }
        }
    }

    private static final class HistogramView extends Histogram {
        private final Source source;

        HistogramView(Source source) {
            super(new NoSample());
            this.source = source;
        }

        @Override
        public long count() {
            return (long) source.number("Count");
        }

        @Override
        public double min() {
            return source.number("Min");
        }

        @Override
        public double max() {
            return source.number("Max");
        }

        @Override
        public double mean() {
            return source.number("Mean");
        }

        @Override
        public double stdDev() {
            return source.number("StdDev");
        }

        @Override
        public double sum() {
            return mean() * count();
        }

        @Override
        public Snapshot getSnapshot() {
            return new Quantiles(source);
        }

        @Override
        public <T> void processWith(MetricProcessor<T> processor, MetricName name, T context)
                throws Exception {
            if (isSeenBy(processor)) {
                super.processWith(processor, name, context);
            }
        }
    }

    private static final class TimerView extends Timer {
        private final HistogramView times;
        private final MeterView calls;

        TimerView(Source source) {
            super(
                    NO_THREAD,
                    (TimeUnit) source.read("LatencyUnit"),
                    (TimeUnit) source.read("RateUnit"),
                    Clock.defaultClock());
            this.times = new HistogramView(source);
            this.calls = new MeterView(source);
        }

        @Override
        public long count() {
            return calls.count();
        }

        @Override
        public String eventType() {
            return calls.eventType();
        }

        @Override
        public double meanRate() {
            return calls.meanRate();
        }

        @Override
        public double oneMinuteRate() {
            return calls.oneMinuteRate();
        }

        @Override
        public double fiveMinuteRate() {
            return calls.fiveMinuteRate();
        }

        @Override
        public double fifteenMinuteRate() {
            return calls.fifteenMinuteRate();
        }

        @Override
        public double min() {
            return times.min();
        }

        @Override
        public double max() {
            return times.max();
        }

        @Override
        public double mean() {
            return times.mean();
        }

        @Override
        public double stdDev() {
            return times.stdDev();
        }

        @Override
        public double sum() {
            return times.sum();
        }

        @Override
        public Snapshot getSnapshot() {
            return times.getSnapshot();
        }

        @Override
        public void stop() {}

        @Override
        public <T> void processWith(MetricProcessor<T> processor, MetricName name, T context)
                throws Exception {
            if (isSeenBy(processor)) {
                super.processWith(processor, name, context);
            }
        }
    }

    /// A snapshot that queries quantiles from the source, since individual values are not kept.
    private static final class Quantiles extends Snapshot {
        private final Source source;

        Quantiles(Source source) {
            super(new double[0]);
            this.source = source;
        }

        @Override
        public double getValue(double quantile) {
            return source.quantile(quantile);
        }
    }

    /// An empty sample, because the node's own histogram holds the values.
    private static final class NoSample implements Sample {
        @Override
        public void clear() {}

        @Override
        public int size() {
            return 0;
        }

        @Override
        public void update(long value) {}

        @Override
        public Snapshot getSnapshot() {
            return new Snapshot(new double[0]);
        }
    }
}
