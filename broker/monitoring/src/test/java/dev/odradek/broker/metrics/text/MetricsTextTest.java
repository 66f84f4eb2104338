package dev.odradek.broker.metrics.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.metrics.lag.Lag;
import dev.odradek.broker.metrics.lag.LagSurveys;
import dev.odradek.broker.metrics.text.MetricsText.Part;
import dev.odradek.broker.partition.metrics.PartitionSources;
import dev.odradek.groups.GroupProgress;
import dev.odradek.wire.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetricsTextTest {
    private static final Clock CLOCK = Clock.system();
    private static final int UNREADABLE = 1;

    private final Metrics metrics = new Metrics();

    private static String text(Consumer<TextWriter> writing) {
        var bytes = new ByteArrayOutputStream();
        var out = new TextWriter(bytes);
        writing.accept(out);
        out.flush();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private String strimzi() {
        return text(new RegistryText(metrics, Naming.STRIMZI)::write);
    }

    private static String label(String value) {
        return text(out -> out.label(value));
    }

    @Test
    void rendersEachMetricType() {
        metrics.gauge("kafka.server:type=ReplicaManager,name=LeaderCount", () -> 3);
        metrics.gauge("kafka.server:type=KafkaServer,name=ClusterId", () -> "a text");
        metrics.gauge("odradek.log:type=WriteBack,name=Behind", () -> true);
        var meter = new Meter("bytes", CLOCK);
        meter.mark(7);
        metrics.add("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec", meter);
        metrics.addAll(
                "kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=*",
                visitor -> visitor.metric(meter, "first"));
        var histogram = new Histogram(CLOCK, 1);
        histogram.record(5);
        metrics.add("kafka.network:type=RequestMetrics,name=RequestBytes,request=Fetch", histogram);
        metrics.add("kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs", new Timer(CLOCK));
        metrics.add(
                "kafka.server:type=raft-metrics",
                new Metric.Group(Map.of("current-state", () -> "leader")));

        assertThat(strimzi())
                .contains(
                        "# TYPE kafka_server_replicamanager_leadercount gauge\n"
                                + "kafka_server_replicamanager_leadercount 3\n")
                .contains("odradek_log_writeback_behind 1\n")
                .contains(
                        "# TYPE kafka_server_brokertopicmetrics_bytesin_total counter\n"
                                + "kafka_server_brokertopicmetrics_bytesin_total 7\n"
                                + "kafka_server_brokertopicmetrics_bytesin_total{topic=\"first\"} 7\n")
                .contains(
                        "kafka_network_requestmetrics_requestbytes_count_total"
                                + "{request=\"Fetch\"} 1\n")
                .contains(
                        "kafka_network_requestmetrics_requestbytes"
                                + "{request=\"Fetch\",quantile=\"0.999\"} 5\n")
                .contains("kafka_log_logflushstats_logflushrateandtimems{quantile=\"0.50\"} 0\n")
                .contains("kafka_server_raftmetrics_current_state{current_state=\"leader\"} 1\n")
                .doesNotContain("a text");
    }

    @Test
    void handlesDifferingAttributesAndLateRegistration() {
        var registry = new RegistryText(metrics, Naming.STRIMZI);
        String kind = "kafka.server:type=group-coordinator-metrics,state=";
        metrics.add(kind + "Empty", new Metric.Group(Map.of("share-group-count", () -> 1)));
        metrics.add(kind + "active", new Metric.Group(Map.of("num-partitions", () -> 2)));
        assertThat(text(registry::write))
                .contains("share_group_count{state=\"Empty\"} 1\n")
                .contains("num_partitions{state=\"active\"} 2\n");

        metrics.add(kind + "NotReady", new Metric.Group(Map.of("streams-group-count", () -> 3)));
        assertThat(text(registry::write))
                .containsOnlyOnce("num_partitions{")
                .contains("streams_group_count{state=\"NotReady\"} 3\n");
    }

    @Test
    void failingMetricDoesNotAffectOthers() {
        metrics.gauge(
                "kafka.server:type=A,name=Broken",
                () -> {
                    throw new IllegalStateException("closed");
                });
        metrics.gauge("kafka.server:type=A,name=Sound", () -> 1.5);

        assertThat(strimzi())
                .contains("kafka_server_a_sound 1.5\n")
                .doesNotContain("kafka_server_a_broken 1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 128, 129, 5_000})
    void batchedPartitionReadsMatchIndividualReads(int count) {
        List<String> topics = List.of("orders", "\"\\\n<b>", "עברית \uD83D");
        var partitions = new ArrayList<TopicPartition>();
        for (int i = 0; i < count; i++) {
            partitions.add(new TopicPartition(topics.get(i % topics.size()), i));
        }
        var sources = new PartitionSources<TopicPartition>(() -> partitions, id -> id, id -> id);
        var singly = new Metrics();
        Map.of("Size", Long.MAX_VALUE, "LogStartOffset", 7L)
                .forEach((name, first) -> {
                    String kind = "kafka.log:type=Log,name=" + name + ",topic=*,partition=*";
                    var source = sources.source(id -> first - id.partition());
                    metrics.addAll(kind, source);
                    singly.addAll(kind, source::forEach);
                });

        for (Naming naming : List.of(Naming.STRIMZI, Naming.CONFLUENT)) {
            String text = text(new RegistryText(metrics, naming)::write);

            assertThat(text).isEqualTo(text(new RegistryText(singly, naming)::write));
            assertThat(text.lines().filter(line -> line.startsWith("kafka_log")))
                    .hasSize(2 * count);
        }
    }

    @Test
    void escapesLabelValues() {
        assertThat(label("<b onload=\"x\">\\ \n \r \t"))
                .isEqualTo("<b onload=\\\"x\\\">\\\\ \\n \r \t");
        assertThat(label("עברית \u202Eabc ü € 😀")).isEqualTo("עברית \u202Eabc ü € 😀");
        assertThat(label("a\0b")).isEqualTo("a\0b");
        assertThat(label("half \uD83D pair")).isEqualTo("half ? pair");
        String longest = "ü😀\"".repeat(50_000);
        assertThat(label(longest)).isEqualTo(longest.replace("\"", "\\\""));
    }

    @Test
    void formatsNumbersExactly() {
        assertThat(text(out -> out.number(Long.MIN_VALUE))).isEqualTo("-9223372036854775808");
        assertThat(text(out -> out.number(Long.MAX_VALUE))).isEqualTo("9223372036854775807");
        assertThat(text(out -> out.number(-10L))).isEqualTo("-10");
        assertThat(text(out -> out.number(0.1))).isEqualTo("0.1");
        assertThat(text(out -> out.number(1e300))).isEqualTo("1.0E300");
        assertThat(text(out -> out.number(Double.NaN))).isEqualTo("NaN");
        assertThat(text(out -> out.number(Double.NEGATIVE_INFINITY))).isEqualTo("-Inf");
    }

    @Test
    void sumsLagWithoutPartitionsThatHaveNoPosition() {
        var positions =
                List.of(
                        new GroupProgress.Position(new TopicPartition("t", 0), 10),
                        new GroupProgress.Position(new TopicPartition("t", 1), -1));
        var groups = List.of(new GroupProgress("g", 0, positions));
        var lags = List.of(new Lag(15L, 5L, 0L), new Lag(6L, null, null));

        assertThat(lagText(groups, lags))
                .contains("_lag_sum{consumergroup=\"g\",topic=\"t\"} 5\n")
                .contains("_current_offset_sum{consumergroup=\"g\",topic=\"t\"} 10\n");
    }

    @Test
    void writesKnownConsumerGroupLag() {
        var here = new TopicPartition("t", 0);
        var there = new TopicPartition("t", 1);
        var deleted = new TopicPartition("deleted", 0);
        var group =
                new GroupProgress(
                        "g",
                        2,
                        List.of(
                                new GroupProgress.Position(here, 10),
                                new GroupProgress.Position(there, 7),
                                new GroupProgress.Position(deleted, 1)));

        var lags = List.of(new Lag(15L, 5L, 1_500L), new Lag(6L, 0L, null), Lag.UNKNOWN);

        String output = lagText(List.of(group), lags);

        assertThat(output)
                .contains("kafka_consumergroup_members{consumergroup=\"g\"} 2\n")
                .contains(
                        "kafka_consumergroup_lag"
                                + "{consumergroup=\"g\",topic=\"t\",partition=\"0\"} 5\n")
                .contains(
                        "kafka_consumergroup_lag"
                                + "{consumergroup=\"g\",topic=\"t\",partition=\"1\"} 0\n")
                .contains("lag_seconds{consumergroup=\"g\",topic=\"t\",partition=\"0\"} 1.5\n")
                .containsOnlyOnce("lag_seconds{")
                .contains("kafka_consumergroup_lag_sum{consumergroup=\"g\",topic=\"t\"} 5\n")
                .contains(
                        "kafka_consumergroup_current_offset_sum"
                                + "{consumergroup=\"g\",topic=\"deleted\"} 1\n")
                .doesNotContain("lag{consumergroup=\"g\",topic=\"deleted\"")
                .doesNotContain("lag_sum{consumergroup=\"g\",topic=\"deleted\"");
    }

    /// Validates the output with promtool, if it is installed, using every kind of character that a
    /// client can put in a label.
    @Test
    void promtoolAcceptsOutput(@TempDir Path directory) throws Exception {
        Path promtool = promtool();
        Assumptions.assumeTrue(promtool != null, "promtool is not installed");
        var hostile = new StringBuilder("\"\\} 1 # {");
        for (char c = 0; c < 0x300; c++) {
            hostile.append(c);
        }
        metrics.addAll(
                "kafka.server:type=Fetch,client-id=*",
                visitor -> visitor.metric(new Metric.Gauge(() -> 1), hostile.toString()));
        metrics.add("kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs", new Timer(CLOCK));
        Path file = directory.resolve("metrics");
        for (Set<Part> parts : List.of(EnumSet.of(Part.STRIMZI), EnumSet.of(Part.CONFLUENT))) {
            try (var out = Files.newOutputStream(file)) {
                new MetricsText(metrics, null, null).write(parts, out);
            }
            Process check =
                    new ProcessBuilder(String.valueOf(promtool), "check", "metrics")
                            .redirectInput(file.toFile())
                            .redirectErrorStream(true)
                            .start();
            String toolOutput =
                    new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            // Promtool objects to some metric names, but it reports those with a different exit
            // status.
            assertThat(check.waitFor()).as(toolOutput).isNotEqualTo(UNREADABLE);
            assertThat(toolOutput).doesNotContain("error while linting");
        }
    }

    private static @Nullable Path promtool() {
        for (String directory : System.getenv("PATH").split(File.pathSeparator)) {
            Path tool = Path.of(directory, "promtool");
            if (Files.isExecutable(tool)) {
                return tool;
            }
        }
        return null;
    }

    @Test
    void sumsLagByTopicAndThenByGroupAboveTheLimit() {
        var positions =
                List.of(
                        new GroupProgress.Position(new TopicPartition("t", 0), 10),
                        new GroupProgress.Position(new TopicPartition("t", 1), 12),
                        new GroupProgress.Position(new TopicPartition("u", 0), 14));
        var surveys =
                new LagSurveys(
                        some ->
                                some.stream()
                                        .map(each ->
                                                each.offset() < 0
                                                        ? new Lag(15L, null, null)
                                                        : new Lag(15L, 15 - each.offset(), 2_000L))
                                        .toList(),
                        1);

        String output =
                text(out -> {
                    var text = new GroupText(surveys, out);
                    List.of("a", "b", "c")
                            .forEach(id -> text.add(new GroupProgress(id, 0, positions)));
                    text.write(2);
                });

        assertThat(output.replace('"', '\'').lines())
                .contains(
                        "kafka_consumergroup_lag{consumergroup='a',topic='t',partition=''} 8",
                        "kafka_consumergroup_lag_seconds{consumergroup='a',topic='t',partition=''} 2",
                        "kafka_consumergroup_lag_sum{consumergroup='b',topic='u'} 1",
                        "kafka_consumergroup_lag_sum{consumergroup='c',topic=''} 9",
                        "odradek_lag_summed 1",
                        "odradek_lag_groups_without_topics 1",
                        "odradek_lag_unavailable_shards 2")
                .noneMatch(line -> line.contains("partition='0'"));
    }

    @Test
    void collectsOldGarbageOnceBeforeTheHeapCountsAsFull() {
        assertThat(HeapOccupancy.mayBeGarbage(0.7, 0.1)).isFalse();
        assertThat(HeapOccupancy.mayBeGarbage(0.82, 0.1)).isTrue();
        assertThat(HeapOccupancy.mayBeGarbage(0.82, 0.79)).isFalse();
        assertThat(HeapOccupancy.mayBeGarbage(0.99, 0.81)).isFalse();
    }

    private static String lagText(List<GroupProgress> groups, List<Lag> lags) {
        return text(out -> {
            var text = new GroupText(new LagSurveys(_ -> lags, 100), out);
            groups.forEach(text::add);
            text.write(0);
        });
    }
}
