package dev.odradek.benchmarks;

import dev.odradek.benchmarks.measure.Host;
import dev.odradek.benchmarks.measure.PageCacheFiller;
import dev.odradek.benchmarks.peer.AotTraining;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.peer.PeerFactsReader;
import dev.odradek.benchmarks.report.Report;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.PeerFacts;
import dev.odradek.benchmarks.result.RejectedMeasurement;
import dev.odradek.benchmarks.result.Results;
import dev.odradek.benchmarks.work.MeasurementRejectedException;
import dev.odradek.benchmarks.work.Pace;
import dev.odradek.benchmarks.work.Stage;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.RealtimeThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs every workload on every peer, reversing the order of the peers in each round, and writes
/// the report. Exits with status 1 if a measurement was rejected, or 2 if the arguments are
/// invalid.
public final class Benchmark {
    private static final Path TARGET = Home.checkout().resolve("benchmarks/target");

    private final Options options;
    private final Findings findings = new Findings();
    private final ConsoleProgress progress;

    private Benchmark(Options options, ConsoleProgress progress) {
        this.options = options;
        this.progress = progress;
    }

    /// @param arguments see [Options#USAGE]
    public static void main(String[] arguments) throws IOException {
        Options options;
        try {
            options = Options.parse(List.of(arguments));
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.err.print(Options.USAGE);
            System.exit(2);
            return;
        }
        Files.createDirectories(Home.work());
        var benchmark = new Benchmark(options, new ConsoleProgress(System.err));
        Results results;
        try {
            results = benchmark.run(String.join(" ", arguments));
        } finally {
            PageCacheFiller.deleteSparseFile(Home.work());
        }
        System.out.println(Report.text(results));
        System.out.println("Wrote report.md and results.json to " + TARGET);
        System.exit(results.findings().rejections().isEmpty() ? 0 : 1);
    }

    private Results run(String arguments) throws IOException {
        Instant started = Instant.now();
        List<Peer> peers = options.peers().stream().map(this::peer).toList();
        progress.rounds(options.rounds(), peers.size());
        boolean shortWarmUp = options.pace().shortWarmUp();
        List<PeerFacts> facts = new ArrayList<>();
        for (Peer peer : peers) {
            progress.turn(0, peer.title());
            facts.add(readFacts(peer));
            boolean needsWarmUp = !stages(peer).stream().allMatch(Stage::warmsUpClients);
            if (needsWarmUp && (!shortWarmUp || peer.equals(peers.getLast()))) {
                run(
                        BenchmarkPlan.warmUp(),
                        peer,
                        0,
                        Pace.quick().withShortWarmUp(shortWarmUp),
                        new Findings());
            }
        }
        for (int round = 1; round <= options.rounds(); round++) {
            for (Peer peer : round % 2 == 1 ? peers : peers.reversed()) {
                progress.turn(round, peer.title());
                for (Stage stage : stages(peer)) {
                    run(stage, peer, round, options.pace(), findings);
                }
            }
            // Write the report after each round, so that an aborted run keeps its results.
            Report.write(results(arguments, started, round, facts), TARGET);
        }
        progress.done();
        return results(arguments, started, options.rounds(), facts);
    }

    private Results results(String arguments, Instant started, int rounds, List<PeerFacts> facts) {
        return new Results(
                ("bin/odradek-benchmark.sh " + arguments).strip(),
                System.getProperty("odradek.revision", "unknown"),
                started,
                Duration.between(started, Instant.now()),
                rounds,
                Host.facts(Home.work(), RealtimeThread.isAllowed()),
                facts,
                findings,
                // Goals do not apply to a scaled-down run.
                options.pace().scale() < 1 ? List.of() : BenchmarkPlan.goals());
    }

    private static PeerFacts readFacts(Peer peer) {
        try (Node node = peer.node("bench-" + peer.key(), Map.of()).start(peer.kind())) {
            return PeerFactsReader.read(peer, node);
        }
    }

    private void run(Stage stage, Peer peer, int round, Pace pace, Findings found) {
        try {
            stage.run(peer, round, pace, found, progress::workloadStarted);
        } catch (MeasurementRejectedException | RuntimeException | AssertionError e) {
            for (String part : stage.parts()) {
                found.add(
                        new RejectedMeasurement(
                                part, peer.key(), round, MeasurementRejectedException.reasonOf(e)));
            }
            progress.failed(stage.name(), e);
        }
        Folders.deleteTree(Home.work().resolve("bench-" + peer.key()));
    }

    private List<Stage> stages(Peer peer) {
        List<Stage> chosen = new ArrayList<>();
        for (Stage stage : BenchmarkPlan.stages()) {
            if (isSelected(peer, stage.name())) {
                chosen.add(stage);
            } else {
                stage.subset(name -> isSelected(peer, name)).ifPresent(chosen::add);
            }
        }
        return chosen;
    }

    /// @param name the name of a stage or workload
    private boolean isSelected(Peer peer, String name) {
        return options.only().isEmpty()
                ? !peer.isTuned() || BenchmarkPlan.TUNED_WORKLOADS.contains(name)
                : options.only().contains(name);
    }

    private Peer peer(String key) {
        String version = System.getProperty("odradek.kafka.version", "");
        return switch (key) {
            case PeerFacts.ODRADEK -> Peer.odradek().withOverrides(options.settings());
            case PeerFacts.BASELINE -> Peer.baseline(options.baseline().orElseThrow());
            case PeerFacts.KAFKA -> Peer.kafka(version);
            case PeerFacts.KAFKA_WAN -> Peer.wanKafka(version);
            case PeerFacts.UNPIPELINED -> Peer.unpipelined();
            default -> Peer.tunedKafka(version, AotTraining.kafka(version));
        };
    }
}
