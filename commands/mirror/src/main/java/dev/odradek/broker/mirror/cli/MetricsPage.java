package dev.odradek.broker.mirror.cli;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.mirror.copy.CopyProgress;
import dev.odradek.broker.net.http.HttpPages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the metrics of a copier to Prometheus.
final class MetricsPage implements HttpPages {
    private static final String PREFIX = "odradek.mirror:type=Copier,name=";

    private final Metrics metrics = new Metrics();
    private final MetricsText text = new MetricsText(metrics, null, null);
    private final Supplier<Progress> progress;
    private final WorkerPool workers;

    /// @param progress returns the copier's progress; called on the threads of `workers`
    /// @param offsetsAgeMs returns the age of the copied group offsets; called like `progress`
    MetricsPage(Supplier<Progress> progress, LongSupplier offsetsAgeMs, WorkerPool workers) {
        this.progress = progress;
        this.workers = workers;
        metrics.add(
                "odradek.mirror:type=Copier",
                new Metric.Group(
                        Map.<String, Supplier<?>>of(
                                "copied-bytes-total", () -> progress.get().copiedBytes())));
        metrics.gauge(PREFIX + "OffsetsAgeMs", offsetsAgeMs::getAsLong);
        addByTopic("LagRecords", Progress::lag);
        addByTopic(
                "BlockedPartitions",
                all -> all.stream().filter(each -> each.obstacle() != null).count());
        addByTopic(
                "SkippedRecords",
                all -> all.stream().mapToLong(CopyProgress::skippedRecords).sum());
    }

    private void addByTopic(String name, Function<List<CopyProgress>, @Nullable Long> measure) {
        metrics.addAll(
                PREFIX + name + ",topic=*",
                visitor -> {
                    var topics = new TreeMap<String, List<CopyProgress>>();
                    progress.get()
                            .partitions()
                            .forEach((partition, each) ->
                                    topics.computeIfAbsent(
                                                    partition.topic(), _ -> new ArrayList<>())
                                            .add(each));
                    topics.forEach((topic, partitions) -> {
                        if (measure.apply(partitions) instanceof Long value) {
                            visitor.metric(new Metric.Gauge(() -> value), topic);
                        }
                    });
                });
    }

    @Override
    public void handle(HttpPages.Request request, HttpPages.Responder responder) {
        if (request.path().equals("/metrics")) {
            workers.execute(() ->
                    responder.stream(
                            MetricsText.CONTENT_TYPE,
                            out -> text.write(Set.of(MetricsText.Part.STRIMZI), out)));
        } else {
            responder.text(404, "The copier serves only /metrics");
        }
    }
}
