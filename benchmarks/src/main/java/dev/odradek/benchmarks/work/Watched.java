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

/// What it costs a node that its metrics can be read, and that Prometheus or a person at the
/// console does so. One node of each kind starts, rests and serves clients beside one without
/// metrics, so that they can be compared though the machine gets faster and slower.
public record Watched(String name) implements Stage {
    private static final int STARTS = 9;
    private static final long SETTLE_SECONDS = 15;

    /// Four scrapes, and one answer to a console that waits for a change.
    private static final long REST_SECONDS = 60;

    /// Each node has a turn about once a second.
    private static final double MEGABYTES_PER_TURN = 20;

    private static final int TURNS_TO_WARM_UP = 30;
    private static final int TURNS = 60;

    private enum Kind {
        ALONE("alone", "without metrics", _ -> {}),
        METRICS("metrics", "with metrics", _ -> {}),
        SCRAPED("scraped", "scraped", Watcher::scrape),
        CONSOLE("console", "console open", Watcher::showOverview);

        private final String key;
        private final String title;

        @SuppressWarnings("ImmutableEnumChecker") // has no state
        private final Watcher.Habit habit;

        Kind(String key, String title, Watcher.Habit habit) {
            this.key = key;
            this.title = title;
            this.habit = habit;
        }

        Node node(Peer peer, int port) {
            String folder = "bench-" + peer.key() + "/" + key;
            return this == ALONE ? peer.node(folder, Map.of()) : peer.nodeWithMetrics(folder, port);
        }
    }

    private record Subject(Kind kind, MeasuredBroker broker, Watcher watcher) {}

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws RefusedException {
        progress.doing(name + ": starts");
        double[] starts = starts(peer, pace);
        Deque<Runnable> endings = new ArrayDeque<>();
        try {
            List<Subject> subjects = new ArrayList<>();
            for (Kind kind : Kind.values()) {
                if (kind == Kind.CONSOLE && !peer.isOdradek()) {
                    continue;
                }
                int port = Ports.free();
                Node node = kind.node(peer, port);
                endings.push(node::close);
                var _ = FirstRecord.of(peer, node, "first");
                var broker = new MeasuredBroker(peer, round, pace, findings, node);
                endings.push(broker::close);
                var watcher = new Watcher(port, kind.habit);
                endings.push(watcher::close);
                subjects.add(new Subject(kind, broker, watcher));
            }
            tell(subjects, "start", "start to the first record", FigureUnit.SECONDS, starts);
            progress.doing(name + ": rest");
            rest(subjects, pace);
            progress.doing(name + ": clients");
            List<ClientsInTurn> clients = new ArrayList<>();
            for (Subject subject : subjects) {
                clients.add(new ClientsInTurn(subject.broker(), "clients"));
                endings.push(clients.getLast()::close);
            }
            serve(subjects, clients, pace);
            for (Subject subject : subjects) {
                subject.watcher().check();
            }
        } finally {
            endings.forEach(Runnable::run);
        }
    }

    /// Medians without metrics and with them: nobody reads a node before it has started.
    private static double[] starts(Peer peer, Pace pace) throws RefusedException {
        List<Double> alone = new ArrayList<>();
        List<Double> withMetrics = new ArrayList<>();
        for (int i = 0; i < pace.scaled(STARTS, 1); i++) {
            alone.add(start(peer, Kind.ALONE));
            withMetrics.add(start(peer, Kind.METRICS));
        }
        return new double[] {Spread.of(alone).median(), Spread.of(withMetrics).median()};
    }

    private static double start(Peer peer, Kind kind) throws RefusedException {
        try (Node node = kind.node(peer, Ports.free())) {
            return FirstRecord.of(peer, node, "first").wallSeconds();
        }
    }

    private void rest(List<Subject> subjects, Pace pace) {
        settle(pace);
        long seconds = pace.scaled(REST_SECONDS, 1);
        double[] before = work(subjects);
        MeasuredBroker.pause(Duration.ofSeconds(seconds));
        double[] shares = workSince(before, subjects, _ -> seconds / 100.0);
        tell(subjects, "idle-cpu", "idle CPU", FigureUnit.PERCENT_OF_A_CORE, shares);
        tell(subjects, "idle-rss", "idle resident set", FigureUnit.MIB, resident(subjects));
    }

    private void serve(List<Subject> subjects, List<ClientsInTurn> clients, Pace pace)
            throws RefusedException {
        takeTurns(clients, pace.scaled(TURNS_TO_WARM_UP, 1));
        double[] before = work(subjects);
        double[] earlier = clients.stream().mapToDouble(ClientsInTurn::gigabytes).toArray();
        takeTurns(clients, pace.scaled(TURNS, 1));
        double[] costs = workSince(before, subjects, i -> clients.get(i).gigabytes() - earlier[i]);
        tell(subjects, "cpu", "produced and consumed", FigureUnit.CPU_SECONDS_PER_GB, costs);
        settle(pace);
        tell(subjects, "rss", "resident set after that", FigureUnit.MIB, resident(subjects));
    }

    /// Until the compilers have given back their memory.
    private static void settle(Pace pace) {
        MeasuredBroker.pause(Duration.ofSeconds(pace.scaled(SETTLE_SECONDS, 1)));
    }

    private static void takeTurns(List<ClientsInTurn> clients, long turns) throws RefusedException {
        Duration length = Duration.ofSeconds(1).dividedBy(clients.size());
        List<ClientsInTurn> order = new ArrayList<>(clients);
        for (int turn = 0; turn < turns; turn++) {
            for (ClientsInTurn each : order) {
                each.work(MEGABYTES_PER_TURN * clients.size(), length);
            }
            // Nobody is always the one that meets what the machine does once a second.
            Collections.rotate(order, 1);
        }
    }

    private static double[] work(List<Subject> subjects) {
        return subjects.stream().mapToDouble(each -> each.broker().processor().work()).toArray();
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

    /// Takes down the figure of the node without metrics, and how much more each other has.
    ///
    /// @param values of the first subjects
    private void tell(
            List<Subject> subjects, String key, String title, FigureUnit unit, double[] values) {
        MeasuredBroker broker = subjects.getFirst().broker();
        broker.found(name, key, title + ", " + Kind.ALONE.title, unit, values[0]);
        for (int i = 1; i < values.length; i++) {
            Kind kind = subjects.get(i).kind();
            double more = 100 * (values[i] / values[0] - 1);
            broker.noted(name, key + "-" + kind.key, kind.title, FigureUnit.PERCENT_MORE, more);
        }
    }
}
