package dev.odradek.broker.telemetry;

import static dev.odradek.broker.telemetry.TestPushes.deltaSum;
import static dev.odradek.broker.telemetry.TestPushes.gauge;
import static dev.odradek.broker.telemetry.TestPushes.metrics;
import static dev.odradek.broker.telemetry.TestPushes.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Histogram;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the OTLP reader against the encoder that Kafka's clients use.
class MetricsReaderTest {
    private static final Map<String, String> ATTRIBUTES = Map.of("group_id", "g", "topic", "t");

    private static Metric gaugeOf(NumberDataPoint.Builder... points) {
        var gauge = Gauge.newBuilder();
        for (NumberDataPoint.Builder point : points) {
            gauge.addDataPoints(point);
        }
        return Metric.newBuilder().setName("m").setGauge(gauge).build();
    }

    @Test
    void readsGaugesAndSumsWithResourceAndPointAttributes() {
        byte[] data = metrics(gauge("some.gauge", -1.5), deltaSum("some.total", 3)).toByteArray();

        assertThat(MetricsReader.read(data))
                .containsExactly(
                        new MetricsReader.Point("some.gauge", ATTRIBUTES, false, false, -1.5),
                        new MetricsReader.Point("some.total", ATTRIBUTES, true, true, 3));
        assertThat(MetricsReader.read(new byte[0])).isEmpty();
    }

    @Test
    void readsEveryNumberAndAttributeType() {
        var point =
                NumberDataPoint.newBuilder()
                        .setAsInt(-7)
                        .setFlags(1)
                        .addAttributes(text("text", "ä"))
                        .addAttributes(of("flag", AnyValue.newBuilder().setBoolValue(true)))
                        .addAttributes(of("count", AnyValue.newBuilder().setIntValue(-2)))
                        .addAttributes(of("share", AnyValue.newBuilder().setDoubleValue(0.5)));

        assertThat(MetricsReader.read(metrics(gaugeOf(point)).toByteArray()))
                .containsExactly(
                        new MetricsReader.Point(
                                "m",
                                Map.of(
                                        "group_id",
                                        "g",
                                        "text",
                                        "ä",
                                        "flag",
                                        "true",
                                        "count",
                                        "-2",
                                        "share",
                                        "0.5"),
                                false,
                                false,
                                -7));
    }

    private static KeyValue.Builder of(String key, AnyValue.Builder value) {
        return KeyValue.newBuilder().setKey(key).setValue(value);
    }

    @Test
    void skipsPointsWithoutNumericValue() {
        var histogram =
                Metric.newBuilder()
                        .setName("h")
                        .setHistogram(
                                Histogram.newBuilder()
                                        .addDataPoints(
                                                HistogramDataPoint.newBuilder()
                                                        .setCount(2)
                                                        .addBucketCounts(1)
                                                        .addExplicitBounds(0.1)))
                        .build();
        var nothing = gaugeOf(NumberDataPoint.newBuilder().setTimeUnixNano(1));

        assertThat(MetricsReader.read(metrics(histogram, nothing, gauge("g", 1)).toByteArray()))
                .extracting(MetricsReader.Point::name)
                .containsExactly("g");
    }

    /// Each input is a `MetricsData` message with one field, or a prefix of such a message.
    @ParameterizedTest
    @CsvSource({
        "0A, truncated varint",
        "0A05, invalid length of 5 bytes",
        "0AFFFFFFFF07, invalid length of 2147483647 bytes",
        "0AFFFFFFFFFFFFFFFFFF01, invalid length of 18446744073709551615 bytes",
        "0AFFFFFFFFFFFFFFFFFFFFFF01, varint is too long",
        "02, invalid field number",
        "8080808080808001, invalid field number",
        "19010203, truncated value",
        "1D01, truncated value",
        "0B, unsupported wire type 3",
        "0F, unsupported wire type 7",
        "0A0212050A0000, invalid length of 5 bytes",
    })
    void rejectsMalformedProtobuf(String bytes, String problem) {
        assertThatThrownBy(() -> MetricsReader.read(HexFormat.of().parseHex(bytes)))
                .isInstanceOf(MalformedMetricsException.class)
                .hasMessageStartingWith(problem + " at byte ");
    }

    @Test
    void truncatedOrCorruptInputIsReadOrRejectedCleanly() {
        byte[] whole = metrics(gauge("a.gauge", 1), deltaSum("a.total", 2)).toByteArray();
        int rejected = 0;
        for (int length = 0; length < whole.length; length++) {
            rejected += isRejected(Arrays.copyOf(whole, length)) ? 1 : 0;
        }
        assertThat(rejected).isEqualTo(whole.length - 1);

        var random = new Random(Long.getLong("seed", 1));
        for (int i = 0; i < 20_000; i++) {
            byte[] changed = whole.clone();
            for (int changes = random.nextInt(4); changes >= 0; changes--) {
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
            }
            rejected += isRejected(changed) ? 1 : 0;
        }
        assertThat(rejected).isGreaterThan(whole.length);
    }

    private static boolean isRejected(byte[] bytes) {
        try {
            var _ = MetricsReader.read(bytes);
            return false;
        } catch (MalformedMetricsException _) {
            return true;
        }
    }

    @Test
    void doesNotDescendIntoNestedLists() {
        var deep = AnyValue.newBuilder().setStringValue("end");
        for (int i = 0; i < 50; i++) {
            var list = deep.build();
            deep = AnyValue.newBuilder();
            deep.getArrayValueBuilder().addValues(list);
        }
        var point = NumberDataPoint.newBuilder().setAsDouble(1).addAttributes(of("deep", deep));

        assertThat(MetricsReader.read(metrics(gaugeOf(point)).toByteArray()))
                .extracting(each -> each.attributes().get("deep"))
                .containsExactly("");
    }

    @Test
    void limitsPointsAttributesAndStringLengths() {
        var plain = NumberDataPoint.newBuilder().setAsDouble(1);
        var many = new NumberDataPoint.Builder[MetricsReader.POINTS_MAX + 5];
        Arrays.fill(many, plain);
        assertThat(MetricsReader.read(metrics(gaugeOf(many), gauge("late", 1)).toByteArray()))
                .hasSize(MetricsReader.POINTS_MAX);

        String longText = "x".repeat(MetricsReader.TEXT_CHARS_MAX + 1);
        var crowded = NumberDataPoint.newBuilder().setAsDouble(1);
        for (int i = 0; i <= MetricsReader.ATTRIBUTES_MAX; i++) {
            crowded.addAttributes(text("a" + i, "v"));
        }
        var wordy = plain.clone().addAttributes(text("a", longText));
        List<MetricsReader.Point> read =
                MetricsReader.read(
                        metrics(gaugeOf(crowded, wordy, plain), gauge(longText, 1)).toByteArray());
        assertThat(read)
                .containsExactly(
                        new MetricsReader.Point("m", Map.of("group_id", "g"), false, false, 1));
    }
}
