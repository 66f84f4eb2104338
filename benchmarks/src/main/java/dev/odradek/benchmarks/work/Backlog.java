package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.RejectedMeasurement;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.PageCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Measures a log of several gigabytes: memory usage while writing it, the restart after `kill -9`,
/// and produce latency while a consumer reads it from disk.
///
/// @param writers the producers that fill the log
/// @param bytes the size of the log
/// @param live the produce workload that runs during the cold read
public record Backlog(String name, Producers writers, int partitions, long bytes, FixedRate live)
        implements Stage {
    private static final Duration SETTLE = Duration.ofSeconds(3);
    private static final String COLD = "cold-reader";

    @Override
    public List<String> parts() {
        return List.of(name, COLD);
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        long size = pace.scaled(bytes, 100_000_000);
        progress.stepStarted(name);
        try (Node node = peer.node("bench-" + peer.key(), Map.of())) {
            node.start(peer.kind());
            Topic topic;
            long acknowledged;
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                topic = broker.createForLoad("backlog", partitions);
                TopicFiller.Load load = TopicFiller.fill(broker, topic, writers, size);
                acknowledged = load.records();
                broker.recordFigure(
                        name,
                        "rss-load",
                        "resident set under load",
                        FigureUnit.MIB,
                        load.residentMib());
                MeasuredBroker.pause(SETTLE);
                broker.recordFigure(
                        name,
                        "rss",
                        "resident set after load",
                        FigureUnit.MIB,
                        broker.process().residentMib());
            }
            node.kill();
            var again = FirstRecord.of(peer, node, topic.name());
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                broker.checkRecords(topic, acknowledged + 1);
                broker.recordFigure(
                        name,
                        "restart",
                        "restart after kill -9, to the first acknowledged record",
                        FigureUnit.SECONDS,
                        again.wallSeconds());
                broker.recordFigure(
                        name,
                        "restart-cpu",
                        "CPU during the restart",
                        FigureUnit.CPU_SECONDS,
                        again.cpuSeconds());
                progress.stepStarted(COLD);
                PageCache.drop(node.directory(), node.dataDirectory());
                try {
                    coldReader(broker, topic);
                } catch (MeasurementRejectedException e) {
                    findings.add(new RejectedMeasurement(COLD, peer.key(), round, e.reason()));
                }
            }
            node.kill();
        }
    }

    /// Runs producers at a fixed rate, first alone and then while a consumer reads the whole
    /// backlog.
    private void coldReader(MeasuredBroker broker, Topic backlog)
            throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(COLD, live.partitions());
        LoadMeter.Reading alone = live.produce(broker, topic);
        long before = broker.records(topic);
        BacklogRead read = BacklogRead.measure(broker, live, topic, backlog);
        broker.checkRecords(topic, before + read.producedRecords());
        CommonFigures.latencies(
                broker, COLD, "produce during cold read", read.producers().latencies());
        CommonFigures.lateness(broker, COLD, read.producers().lateness());
        broker.recordFigure(
                COLD,
                "p99-alone",
                "produce p99 without cold read",
                FigureUnit.MILLIS,
                alone.latencies().getValueAtPercentile(99) / 1e6);
        broker.recordFigure(
                COLD,
                "read",
                "cold read throughput",
                FigureUnit.MB_PER_SECOND,
                read.readMbPerSecond());
    }
}
