package dev.odradek.base.measure;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A metric with the same attributes as the corresponding Kafka MBean.
///
/// Thread-safe.
public sealed interface Metric permits Metric.Gauge, Metric.Group, Meter, Histogram, Timer {
    /// Returns the attribute names.
    List<String> attributes();

    /// Returns the current value of an attribute: a number, a string or a time unit.
    ///
    /// @param attribute one of [#attributes()]
    Object read(String attribute);

    /// A value that is computed on each read.
    record Gauge(Supplier<?> value) implements Metric {
        private static final List<String> ATTRIBUTES = List.of("Value");

        @Override
        public List<String> attributes() {
            return ATTRIBUTES;
        }

        @Override
        public Object read(String attribute) {
            return value.get();
        }
    }

    /// Values that share one MBean, such as all metrics of a listener.
    ///
    /// @param values the values by attribute name, in display order
    record Group(Map<String, ? extends Supplier<?>> values) implements Metric {
        @Override
        public List<String> attributes() {
            return List.copyOf(values.keySet());
        }

        @Override
        public Object read(String attribute) {
            Supplier<?> value = values.get(attribute);
            if (value == null) {
                throw new IllegalArgumentException(
                        "Unknown attribute " + attribute + "; expected one of " + values.keySet());
            }
            return value.get();
        }
    }
}
