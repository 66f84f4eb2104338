package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.Spread;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;

/// Measures the overhead of enabling metrics, of Prometheus scrapes, and of an open console. One
/// node of each kind starts, idles and serves clients alongside a node without metrics, so that
/// changes in the machine's speed affect all nodes equally.
public record MonitoringOverhead(String name) implements Stage {
    private static final int STARTS = 9;
    private static final long SETTLE_SECONDS = 15;

    /// Long enough for four scrapes, and for one long-poll response to the console.
    private static final long IDLE_SECONDS = 60;

    /// Each node gets a turn about once per second.
    private static final double MEGABYTES_PER_TURN = 20;

    private static final int TURNS_TO_WARM_UP = 30;
    private static final int TURNS = 60;

    private enum Kind {
        WITHOUT_METRICS("alone", "without metrics", _ -> {}),
        METRICS("metrics", "with metrics", _ -> {}),
        SCRAPED("scraped", "scraped", HttpPoller::scrape),
        CONSOLE("console", "console open", HttpPoller::showOverview);

        private final String key;
        private final String title;

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas are stateless
        private final HttpPoller.PollingPattern pattern;

        Kind(String key, String title, HttpPoller.PollingPattern pattern) {
            this.key = key;
            this.title = title;
            this.pattern = pattern;
        }

        Node node(Peer peer, int port) {
            String folder = "bench-" + peer.key() + "/" + key;
            return this == WITHOUT_METRICS
                    ? peer.node(folder, Map.of())
                    : peer.nodeWithMetrics(folder, port, Map.of());
        }
    }

    private record Subject(Kind kind, MeasuredBroker broker, HttpPoller watcher) {}

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name + ": startup");
        double[] starts = starts(peer, pace);
        Deque<Runnable> cleanups = new ArrayDeque<>();
        try {
            List<Subject> subjects = new ArrayList<>();
            for (Kind kind : Kind.values()) {
                if (kind == Kind.CONSOLE && !peer.isOdradek()) {
                    continue;
                }
                int port = Ports.free();
                Node node = kind.node(peer, port);
                cleanups.push(node::close);
                var _ = FirstRecord.of(peer, node, "first");
                var broker = new MeasuredBroker(peer, round, pace, findings, node);
                cleanups.push(broker::close);
                var watcher = new HttpPoller(port, kind.pattern);
                cleanups.push(watcher::close);
                subjects.add(new Subject(kind, broker, watcher));
            }
            recordFigures(
                    subjects,
                    "start",
                    "startup, to the first acknowledged record",
                    FigureUnit.SECONDS,
                    starts);
            progress.stepStarted(name + ": idle");
            measureIdle(subjects, pace);
            progress.stepStarted(name + ": clients");
            List<AlternatingClients> clients = new ArrayList<>();
            for (Subject subject : subjects) {
                clients.add(new AlternatingClients(subject.broker(), "clients"));
                cleanups.push(clients.getLast()::close);
            }
            serve(subjects, clients, pace);
            for (Subject subject : subjects) {
                subject.watcher().check();
            }
        } finally {
            cleanups.forEach(Runnable::run);
        }
    }

    /// Returns the median startup times without and with metrics. The other kinds are not measured,
    /// because a node is not polled until it has started.
    private static double[] starts(Peer peer, Pace pace) throws MeasurementRejectedException {
        List<Double> withoutMetrics = new ArrayList<>();
        List<Double> withMetrics = new ArrayList<>();
        for (int i = 0; i < pace.scaled(STARTS, 1); i++) {
            withoutMetrics.add(start(peer, Kind.WITHOUT_METRICS));
            withMetrics.add(start(peer, Kind.METRICS));
        }
        return new double[] {Spread.of(withoutMetrics).median(), Spread.of(withMetrics).median()};
    }

    private static double start(Peer peer, Kind kind) throws MeasurementRejectedException {
        try (Node node = kind.node(peer, Ports.free())) {
            return FirstRecord.of(peer, node, "first").wallSeconds();
        }
    }

    private void measureIdle(List<Subject> subjects, Pace pace) {
        settle(pace);
        long seconds = pace.scaled(IDLE_SECONDS, 1);
        double[] before = work(subjects);
        MeasuredBroker.pause(Duration.ofSeconds(seconds));
        double[] shares = workSince(before, subjects, _ -> seconds / 100.0);
        recordFigures(subjects, "idle-cpu", "idle CPU", FigureUnit.PERCENT_OF_A_CORE, shares);
        recordFigures(
                subjects, "idle-rss", "idle resident set", FigureUnit.MIB, resident(subjects));
    }

    private void serve(List<Subject> subjects, List<AlternatingClients> clients, Pace pace)
            throws MeasurementRejectedException {
        takeTurns(clients, pace.scaled(TURNS_TO_WARM_UP, 1));
        double[] before = work(subjects);
        double[] earlier = clients.stream().mapToDouble(AlternatingClients::gigabytes).toArray();
        takeTurns(clients, pace.scaled(TURNS, 1));
        double[] costs = workSince(before, subjects, i -> clients.get(i).gigabytes() - earlier[i]);
        recordFigures(
                subjects,
                "cpu",
                "broker CPU, produced and consumed",
                FigureUnit.CPU_SECONDS_PER_GB,
                costs);
        settle(pace);
        recordFigures(
                subjects, "rss", "resident set after load", FigureUnit.MIB, resident(subjects));
    }

    /// Waits until the JIT compilers have released their memory.
    private static void settle(Pace pace) {
        MeasuredBroker.pause(Duration.ofSeconds(pace.scaled(SETTLE_SECONDS, 1)));
    }

    private static void takeTurns(List<AlternatingClients> clients, long turns)
            throws MeasurementRejectedException {
        Duration length = Duration.ofSeconds(1).dividedBy(clients.size());
        List<AlternatingClients> order = new ArrayList<>(clients);
        for (int turn = 0; turn < turns; turn++) {
            for (AlternatingClients each : order) {
                each.runBurst(MEGABYTES_PER_TURN * clients.size(), length);
            }
            // Rotate the order, so that once-per-second system activity does not always hit the
            // same node.
            Collections.rotate(order, 1);
        }
    }

    private static double[] work(List<Subject> subjects) {
        return subjects.stream().mapToDouble(each -> each.broker().cpuTime().work()).toArray();
    }

    private static double[] workSince(
            double[] before, List<Subject> subjects, IntToDoubleFunction units) {
        double[] work = work(subjects);
        Arrays.setAll(work, i -> (work[i] - before[i]) / units.applyAsDouble(i));
        return work;
    }

    private static double[] resident(List<Subject> subjects) {
        return subjects.stream()
                .mapToDouble(each -> each.broker().process().residentMib())
                .toArray();
    }

    /// Records the figure of the node without metrics, and each other node's increase in percent.
    ///
    /// @param values the values of the first `values.length` subjects
    private void recordFigures(
            List<Subject> subjects, String key, String title, FigureUnit unit, double[] values) {
        MeasuredBroker broker = subjects.getFirst().broker();
        broker.recordFigure(name, key, title + ", " + Kind.WITHOUT_METRICS.title, unit, values[0]);
        for (int i = 1; i < values.length; i++) {
            Kind kind = subjects.get(i).kind();
            double more = 100 * (values[i] / values[0] - 1);
            broker.recordDetail(
                    name, key + "-" + kind.key, kind.title, FigureUnit.PERCENT_MORE, more);
        }
    }
}
