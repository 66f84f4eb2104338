package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.FetchClient;
import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.store.S3Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Measures tiered storage: copying a backlog to S3, one consumer that reads it back, and produce
/// latency beside that consumer.
///
/// @param writers the producers that fill the log
/// @param bytes the size of the backlog
/// @param live the produce workload that runs beside the consumer
public record Tiering(String name, Producers writers, int partitions, long bytes, FixedRate live)
        implements Stage {
    // By default, Kafka looks for segments to copy only every 30 seconds.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "log.segment.bytes",
                    Integer.toString(256 << 20),
                    "remote.log.manager.task.interval.ms",
                    "3000");
    private static final double GIB = 1 << 30;
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(5);

    @Override
    public List<String> parts() {
        return List.of(name + "-copy", name + "-read", name + "-beside");
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name);
        try (var tiered = TieredNode.start(peer, SETTINGS);
                var broker = new MeasuredBroker(peer, round, pace, findings, tiered.node())) {
            Topic backlog = broker.createForLoad("backlog", partitions);
            var _ = TopicFiller.fill(broker, backlog, writers, pace.scaled(bytes, 100_000_000));
            copy(broker, tiered.store(), backlog);
            // The first pass warms up the JIT compilers of the broker and the store.
            var _ = readAll(broker, backlog);
            catchUp(broker, tiered.store(), backlog);
            produceBesideReader(broker, backlog);
        }
    }

    private void copy(MeasuredBroker broker, S3Proxy store, Topic backlog) {
        String work = name + "-copy";
        long requests = store.requests();
        ProcessorTime before = broker.cpuTime();
        broker.configure(backlog, TieredNode.REMOTE_ONLY);
        TieredNode.awaitRemoteOnly(broker, backlog);
        ProcessorTime used = broker.cpuTime().minus(before);
        double copied = store.sizeBytes();
        CommonFigures.perGigabyte(broker, work, "broker CPU", used, copied / 1e9);
        broker.recordFigure(
                work,
                "requests",
                "S3 requests per GiB",
                FigureUnit.COUNT,
                (store.requests() - requests) * GIB / copied);
    }

    private void catchUp(MeasuredBroker broker, S3Proxy store, Topic backlog)
            throws MeasurementRejectedException {
        String work = name + "-read";
        long requests = store.requests();
        long downloaded = store.writtenBytes();
        ProcessorTime before = broker.cpuTime();
        long start = System.nanoTime();
        double served = readAll(broker, backlog);
        double seconds = (System.nanoTime() - start) / 1e9;
        CommonFigures.perGigabyte(
                broker, work, "broker CPU", broker.cpuTime().minus(before), served / 1e9);
        broker.recordFigure(
                work,
                "rate",
                "one consumer catching up",
                FigureUnit.MB_PER_SECOND,
                served / 1e6 / seconds);
        broker.recordFigure(
                work,
                "downloaded",
                "bytes downloaded per byte served",
                FigureUnit.FACTOR,
                (store.writtenBytes() - downloaded) / served);
        broker.recordFigure(
                work,
                "requests",
                "S3 requests per GiB",
                FigureUnit.COUNT,
                (store.requests() - requests) * GIB / served);
        broker.recordFigure(
                work, "rss", "resident set", FigureUnit.MIB, broker.process().residentMib());
    }

    /// Reads the whole topic, and returns its size in bytes.
    private static long readAll(MeasuredBroker broker, Topic topic)
            throws MeasurementRejectedException {
        long records = broker.records(topic);
        long deadline = System.nanoTime() + READ_TIMEOUT.toNanos();
        var read = new Tally();
        try (var loop = LoadLoop.ordinary()) {
            FetchClient reader = BacklogRead.reader(loop, read, topic);
            BacklogRead.start(reader);
            while (read.counts().records() < records) {
                BacklogRead.check(read);
                if (System.nanoTime() > deadline) {
                    throw new MeasurementRejectedException(
                            "the consumer did not catch up within " + READ_TIMEOUT);
                }
                MeasuredBroker.pause(POLL);
            }
            reader.repeat(false);
            return read.counts().bytes();
        }
    }

    private void produceBesideReader(MeasuredBroker broker, Topic backlog)
            throws MeasurementRejectedException {
        String work = name + "-beside";
        Topic topic = broker.create("live", live.partitions());
        LoadMeter.Reading alone = live.produce(broker, topic);
        BacklogRead read = BacklogRead.measure(broker, live, topic, backlog);
        CommonFigures.latencies(
                broker, work, "produce beside the consumer", read.producers().latencies());
        broker.recordFigure(
                work,
                "p99-alone",
                "produce p99 without it",
                FigureUnit.MILLIS,
                alone.latencies().getValueAtPercentile(99) / 1e6);
        broker.recordDetail(
                work,
                "read",
                "the consumer's throughput",
                FigureUnit.MB_PER_SECOND,
                read.readMbPerSecond());
    }
}
