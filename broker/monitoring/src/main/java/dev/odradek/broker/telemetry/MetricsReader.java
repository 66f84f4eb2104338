package dev.odradek.broker.telemetry;

import static dev.odradek.broker.telemetry.ProtobufReader.BYTES;
import static dev.odradek.broker.telemetry.ProtobufReader.FIXED64;
import static dev.odradek.broker.telemetry.ProtobufReader.VARINT;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Decodes the gauges and sums of an OpenTelemetry `MetricsData`, which is all that Kafka's clients
/// push; histograms and summaries are skipped. The opentelemetry-proto and protobuf-java libraries
/// are not used because they would add 2.5 MB, and they limit neither the number of values nor the
/// length of strings.
///
/// Source: opentelemetry-proto 1.0, metrics.proto, common.proto, resource.proto.
final class MetricsReader {
    /// The maximum number of data points per push, regardless of its size. Further points are
    /// skipped.
    static final int POINTS_MAX = 20_000;

    /// A data point is skipped if it has more attributes than this, or a string longer than
    /// [#TEXT_CHARS_MAX].
    static final int ATTRIBUTES_MAX = 32;

    static final int TEXT_CHARS_MAX = 1024;

    private static final int TEMPORALITY_DELTA = 1;

    /// A data point of a metric.
    ///
    /// @param isDelta whether the value is the change since the client's last push
    /// @param isCounter whether the metric is monotonic
    record Point(
            String name,
            Map<String, String> attributes,
            boolean isDelta,
            boolean isCounter,
            double value) {}

    private final List<Point> points = new ArrayList<>();

    /// The number of data points seen so far, including those that are skipped as invalid.
    private int pointsSeen;

    private MetricsReader() {}

    /// @throws MalformedMetricsException if the bytes are not a valid `MetricsData`
    static List<Point> read(byte[] metricsData) {
        var reader = new MetricsReader();
        var data = new ProtobufReader(metricsData);
        while (data.next()) {
            if (data.is(1, BYTES)) {
                reader.resourceMetrics(data.message());
            } else {
                data.skip();
            }
        }
        return reader.points;
    }

    private void resourceMetrics(ProtobufReader message) {
        Map<String, String> resource = new TreeMap<>();
        List<ProtobufReader> scopes = new ArrayList<>();
        while (message.next()) {
            if (message.is(1, BYTES)) {
                attributes(message.message(), 1, resource);
            } else if (message.is(2, BYTES)) {
                // Decoded later, because the resource may come after the scopes.
                scopes.add(message.message());
            } else {
                message.skip();
            }
        }
        for (ProtobufReader scope : scopes) {
            while (scope.next()) {
                if (scope.is(2, BYTES)) {
                    metric(scope.message(), resource);
                } else {
                    scope.skip();
                }
            }
        }
    }

    private void metric(ProtobufReader message, Map<String, String> resource) {
        String name = "";
        ProtobufReader gauge = null;
        ProtobufReader sum = null;
        while (message.next()) {
            if (message.is(1, BYTES)) {
                name = message.text();
            } else if (message.is(5, BYTES)) {
                gauge = message.message();
            } else if (message.is(7, BYTES)) {
                sum = message.message();
            } else {
                message.skip();
            }
        }
        if (name.isEmpty() || name.length() > TEXT_CHARS_MAX) {
            return;
        }
        if (gauge != null) {
            data(gauge, name, resource);
        }
        if (sum != null) {
            data(sum, name, resource);
        }
    }

    /// Decodes a Gauge or a Sum, which is a Gauge with two more fields.
    private void data(ProtobufReader message, String name, Map<String, String> resource) {
        List<ProtobufReader> values = new ArrayList<>();
        boolean isDelta = false;
        boolean isCounter = false;
        while (message.next()) {
            if (message.is(1, BYTES)) {
                ProtobufReader value = message.message();
                if (pointsSeen < POINTS_MAX) {
                    pointsSeen++;
                    values.add(value);
                }
            } else if (message.is(2, VARINT)) {
                isDelta = message.varint() == TEMPORALITY_DELTA;
            } else if (message.is(3, VARINT)) {
                isCounter = message.varint() != 0;
            } else {
                message.skip();
            }
        }
        for (ProtobufReader value : values) {
            point(value, name, resource, isDelta, isCounter);
        }
    }

    private void point(
            ProtobufReader message,
            String name,
            Map<String, String> resource,
            boolean isDelta,
            boolean isCounter) {
        Map<String, String> attributes = new TreeMap<>(resource);
        double value = Double.NaN;
        while (message.next()) {
            if (message.is(4, FIXED64)) {
                value = message.number();
            } else if (message.is(6, FIXED64)) {
                value = message.fixed64();
            } else if (message.is(7, BYTES)) {
                attribute(message.message(), attributes);
            } else {
                message.skip();
            }
        }
        boolean isTooLong =
                attributes.size() > ATTRIBUTES_MAX
                        || attributes.entrySet().stream()
                                .anyMatch(each ->
                                        each.getKey().length() > TEXT_CHARS_MAX
                                                || each.getValue().length() > TEXT_CHARS_MAX);
        if (!Double.isNaN(value) && !isTooLong) {
            points.add(
                    new Point(
                            name,
                            Collections.unmodifiableMap(attributes),
                            isDelta,
                            isCounter,
                            value));
        }
    }

    /// Decodes the attributes in the given field of a message.
    private static void attributes(ProtobufReader message, int field, Map<String, String> target) {
        while (message.next()) {
            if (message.is(field, BYTES)) {
                attribute(message.message(), target);
            } else {
                message.skip();
            }
        }
    }

    private static void attribute(ProtobufReader message, Map<String, String> target) {
        String key = "";
        String value = "";
        while (message.next()) {
            if (message.is(1, BYTES)) {
                key = message.text();
            } else if (message.is(2, BYTES)) {
                value = value(message.message());
            } else {
                message.skip();
            }
        }
        if (target.size() <= ATTRIBUTES_MAX) {
            target.put(key, value);
        }
    }

    /// Decodes an AnyValue. Lists, maps and bytes, which no client sends, become an empty string.
    private static String value(ProtobufReader message) {
        String value = "";
        while (message.next()) {
            if (message.is(1, BYTES)) {
                value = message.text();
            } else if (message.is(2, VARINT)) {
                value = Boolean.toString(message.varint() != 0);
            } else if (message.is(3, VARINT)) {
                value = Long.toString(message.varint());
            } else if (message.is(4, FIXED64)) {
                value = Double.toString(message.number());
            } else {
                message.skip();
            }
        }
        return value;
    }
}
