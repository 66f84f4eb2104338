package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;

/// Settings for metrics and their reporters.
public final class MetricSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<List<String>> METRIC_REPORTERS =
            TABLE.listOf("metric.reporters", "org.apache.kafka.common.metrics.JmxReporter")
                    .distinct()
                    .clusterWide()
                    .low()
                    .doc("The MetricsReporter classes that receive the broker's metrics.");

    public static final Setting<Integer> METRICS_NUM_SAMPLES =
            TABLE.intOf("metrics.num.samples", 2)
                    .atLeast(1)
                    .low()
                    .noEffect(NoEffectReasons.FIXED_METRIC_WINDOWS)
                    .doc("The number of samples kept for each metric.");

    public static final Setting<Long> METRICS_SAMPLE_WINDOW_MS =
            TABLE.longOf("metrics.sample.window.ms", 30_000)
                    .atLeast(1)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .noEffect(NoEffectReasons.FIXED_METRIC_WINDOWS)
                    .doc("The length of time that one metric sample covers.");

    public static final Setting<String> METRICS_RECORDING_LEVEL =
            TABLE.stringOf("metrics.recording.level", "INFO")
                    .low()
                    .noEffect("all metrics are always recorded")
                    .doc("The level of detail of recorded metrics: INFO, DEBUG or TRACE.");

    public static final Setting<List<String>> KAFKA_METRICS_REPORTERS =
            TABLE.listOf("kafka.metrics.reporters")
                    .distinct()
                    .low()
                    .doc(
                            "The KafkaMetricsReporter classes that report the broker's Yammer"
                                    + " metrics.");

    public static final Setting<Integer> KAFKA_METRICS_POLLING_INTERVAL_SECS =
            TABLE.intOf("kafka.metrics.polling.interval.secs", 10)
                    .atLeast(1)
                    .in(Unit.SECONDS)
                    .low()
                    .doc(
                            "How often the reporters in kafka.metrics.reporters poll the"
                                    + " metrics.");

    public static final Setting<Integer> TELEMETRY_MAX_BYTES =
            TABLE.intOf("telemetry.max.bytes", 1024 * 1024)
                    .atLeast(1)
                    .in(Unit.BYTES)
                    .low()
                    .doc(
                            "The maximum size of the metrics that a client may push in one"
                                    + " request.");

    private MetricSettings() {}
}
