package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.load.WideClient;
import dev.odradek.benchmarks.measure.BrokerProcess;
import dev.odradek.benchmarks.measure.GcLog;
import dev.odradek.benchmarks.measure.LiveHeap;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/// Starts a node on a [StateDirectory] and runs a moderate load, once for each heap size. Measures
/// startup time, GC pauses and the live heap.
///
/// @param segments the number of segments per partition
/// @param offsets the total number of committed offsets
public record LargeState(
        String name, int partitions, int segments, int offsets, List<Integer> heapsGib)
        implements Stage {
    private static final int PARTITIONS_MIN = 200;
    private static final int OTHER_OPEN_FILES = 1000;
    private static final Producers PRODUCERS =
            new Producers(RecordShape.plain(100, 1), 20, Producers.ALL);
    private static final int LOAD_PARTITIONS = 20;
    private static final int REQUESTS_PER_SECOND = 2000;
    private static final int WIDE_REQUESTS_PER_SECOND = 5;
    private static final int LOAD_TIMES_MEASURED = 3;
    private static final double MIB = 1 << 20;

    /// Returns the name under which the figures for one heap size are reported.
    public static String part(String stage, int heapGib) {
        return stage + "-" + heapGib + "g";
    }

    @Override
    public List<String> parts() {
        return heapsGib.stream().map(heapGib -> part(name, heapGib)).toList();
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        var state =
                new StateDirectory(
                        Math.toIntExact(pace.scaled(partitions, PARTITIONS_MIN)),
                        segments,
                        Math.toIntExact(pace.scaled(offsets, PARTITIONS_MIN)));
        checkOpenFiles(peer, state);
        try {
            progress.stepStarted(name + ": writing the directory");
            state.prepare();
            for (int heapGib : heapsGib) {
                String part = part(name, heapGib);
                progress.stepStarted(part);
                try (Node node = state.node("bench-" + peer.key())) {
                    peer.configureJvm(node, heapGib * 1024, List.of(GcLog.FLAG));
                    double startSeconds = start(peer, node, state);
                    try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                        broker.recordFigure(
                                part,
                                "start",
                                "startup, until records and commits are accepted",
                                FigureUnit.SECONDS,
                                startSeconds);
                        measure(broker, part, state);
                    }
                    state.stop(node);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void checkOpenFiles(Peer peer, StateDirectory state)
            throws MeasurementRejectedException {
        int needed = state.partitions() * state.segments() + OTHER_OPEN_FILES;
        int allowed = new BrokerProcess(ProcessHandle.current().pid()).filesMax();
        if (!peer.isOdradek() && allowed < needed) {
            throw new MeasurementRejectedException(
                    "Kafka keeps each segment open and needs %d open files, but ulimit -n is %d"
                            .formatted(needed, allowed));
        }
    }

    /// @return the seconds until a record is acknowledged and all committed offsets are loaded
    private static double start(Peer peer, Node node, StateDirectory state)
            throws MeasurementRejectedException, IOException {
        double firstRecord =
                FirstRecord.of(peer, node, StateDirectory.TOPIC_PREFIX + 0).wallSeconds();
        long start = System.nanoTime();
        try (var client = new WideClient(node.port())) {
            List<Topic> topics = client.topics(StateDirectory.TOPIC_PREFIX);
            for (int group : state.oneGroupPerCoordinator()) {
                client.commit(
                        StateDirectory.group(group),
                        StateDirectory.topicOf(group, topics).first(1),
                        1);
            }
        }
        return firstRecord + (System.nanoTime() - start) / 1e9;
    }

    private static void measure(MeasuredBroker broker, String part, StateDirectory state)
            throws MeasurementRejectedException, IOException {
        Node node = broker.node();
        int startupPauses = GcLog.pausesMs(node.directory()).size();
        serve(broker, state);
        // Read the pauses first, because measuring the live heap triggers a full GC.
        List<Double> pauses = GcLog.pausesMs(node.directory());
        broker.recordFigure(part, "pause", "longest GC pause", FigureUnit.MILLIS, longest(pauses));
        broker.recordDetail(
                part,
                "pause-load",
                "longest GC pause after startup",
                FigureUnit.MILLIS,
                longest(pauses.subList(startupPauses, pauses.size())));
        broker.recordDetail(part, "pauses", "GC pauses", FigureUnit.COUNT, pauses.size());
        broker.recordFigure(
                part, "rss", "resident set", FigureUnit.MIB, broker.process().residentMib());
        broker.recordFigure(
                part,
                "heap",
                "live heap",
                FigureUnit.MIB,
                LiveHeap.bytes(node.directory(), broker.process().pid()) / MIB);
    }

    private static double longest(List<Double> pauses) {
        return pauses.stream().max(Double::compare).orElse(0.0);
    }

    /// Sends small Produce requests, along with Metadata requests for all topics and offset commits
    /// for whole topics.
    private static void serve(MeasuredBroker broker, StateDirectory state)
            throws MeasurementRejectedException, IOException {
        long rounds =
                WIDE_REQUESTS_PER_SECOND
                        * LOAD_TIMES_MEASURED
                        * broker.pace().measured().toSeconds();
        var tally = new Tally();
        try (var loop = LoadLoop.realtime();
                var client = new WideClient(broker.node().port())) {
            Topic produced =
                    client.topics(StateDirectory.TOPIC_PREFIX).getFirst().first(LOAD_PARTITIONS);
            try (var _ =
                    new OpenLoop(PRODUCERS.connect(loop, tally, produced), REQUESTS_PER_SECOND)) {
                for (int round = 0; round < rounds; round++) {
                    int group = round % state.groups();
                    List<Topic> topics = client.topics(StateDirectory.TOPIC_PREFIX);
                    client.commit(
                            StateDirectory.group(group), StateDirectory.topicOf(group, topics), 2);
                    MeasuredBroker.pause(Duration.ofSeconds(1).dividedBy(WIDE_REQUESTS_PER_SECOND));
                }
            }
            new LoadMeter(broker, loop, tally).finish();
        }
    }
}
