package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ResidentPages;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.PageCache;
import dev.odradek.compat.harness.Ports;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/// Measures what the scrub costs at its default rate: CPU time, produce latency and page cache. The
/// scrub is turned on and off in turns, so that changes in the machine's speed affect both equally.
///
/// @param writers the producers that fill the log
/// @param live the produce workload that runs beside the scrub
public record Scrub(String name, Producers writers, long bytes, FixedRate live) implements Stage {
    private static final String RATE = "odradek.scrub.bytes.per.second";
    private static final long DEFAULT_RATE = 16 * 1024 * 1024;

    /// Shorter than one scrub of the topic. It also applies to the metadata, so it is not 1.
    private static final long INTERVAL_MS = 5_000;

    private static final int TURNS = 6;

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        if (!peer.isOdradek()) {
            return;
        }
        progress.stepStarted(name);
        int port = Ports.free();
        Map<String, String> settings =
                Map.of(
                        RATE,
                        "0",
                        "odradek.scrub.interval.ms",
                        Long.toString(INTERVAL_MS),
                        "log.initial.task.delay.ms",
                        "0");
        try (Node node =
                        peer.nodeWithMetrics("bench-" + peer.key(), port, settings)
                                .start(peer.kind());
                var broker = new MeasuredBroker(peer, round, pace, findings, node);
                var metrics = new Scrape.Client(port)) {
            Topic cold = broker.create("cold", 1);
            var _ = TopicFiller.fill(broker, cold, writers, pace.scaled(bytes, 100_000_000));
            PageCache.drop(node.directory(), node.dataDirectory());
            // Lets the compiler finish, which would take minutes at the default rate.
            setRate(broker, Integer.MAX_VALUE);
            MeasuredBroker.pause(pace.warmUp().multipliedBy(3));
            measureCpu(broker, metrics);
            measureLatency(broker);
            broker.recordDetail(
                    name,
                    "cached",
                    "scrubbed data left in the page cache",
                    FigureUnit.BYTES,
                    (double) ResidentPages.bytesIn(node.dataDirectory().resolve("cold-0")));
            node.kill();
        }
    }

    private void measureCpu(MeasuredBroker broker, Scrape.Client metrics)
            throws MeasurementRejectedException {
        Duration length = broker.pace().measured().multipliedBy(2);
        setRate(broker, 0);
        double idleSeconds = workDuring(broker, length);
        double before = metrics.value("odradek_log_repair_scrubbedbytes_total");
        setRate(broker, DEFAULT_RATE);
        double seconds = workDuring(broker, length);
        setRate(broker, 0);
        double gigabytes = (metrics.value("odradek_log_repair_scrubbedbytes_total") - before) / 1e9;
        broker.recordFigure(
                name,
                "cpu",
                "broker CPU above idle",
                FigureUnit.CPU_SECONDS_PER_GB,
                (seconds - idleSeconds) / gigabytes);
    }

    private static double workDuring(MeasuredBroker broker, Duration length) {
        double before = broker.cpuTime().work();
        MeasuredBroker.pause(length);
        return broker.cpuTime().work() - before;
    }

    private void measureLatency(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.create("live", live.partitions());
        var _ = live.produce(broker, topic);
        var alone = new Histogram(3);
        var beside = new Histogram(3);
        for (int turn = 0; turn < TURNS; turn++) {
            setRate(broker, 0);
            alone.add(latencies(broker, topic));
            setRate(broker, DEFAULT_RATE);
            beside.add(latencies(broker, topic));
        }
        double p99 = alone.getValueAtPercentile(99) / 1e6;
        broker.recordFigure(name, "p99-alone", "produce p99 without it", FigureUnit.MILLIS, p99);
        broker.recordFigure(
                name,
                "p99-factor",
                "produce p99 during the scrub, relative to that",
                FigureUnit.FACTOR,
                beside.getValueAtPercentile(99) / 1e6 / p99);
    }

    private Histogram latencies(MeasuredBroker broker, Topic topic)
            throws MeasurementRejectedException {
        var tally = new Tally();
        try (var loop = LoadLoop.realtime()) {
            List<ProduceClient> clients = live.producers().connect(loop, tally, topic);
            var meter = new LoadMeter(broker, loop, tally);
            try (var schedule = new OpenLoop(clients, live.perSecond(topic))) {
                MeasuredBroker.pause(broker.pace().warmUp().dividedBy(6));
                var _ = meter.measureNow(schedule, broker.pace().measured().dividedBy(2));
            }
            meter.finish();
        }
        return tally.latencies();
    }

    private static void setRate(MeasuredBroker broker, long bytesPerSecond) {
        var change =
                new AlterConfigOp(
                        new ConfigEntry(RATE, Long.toString(bytesPerSecond)),
                        AlterConfigOp.OpType.SET);
        var cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
        MeasuredBroker.get(
                broker.admin().incrementalAlterConfigs(Map.of(cluster, List.of(change))).all());
    }
}
