package dev.odradek.benchmarks;

import dev.odradek.benchmarks.result.PeerFacts;
import dev.odradek.benchmarks.work.Pace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The command-line options.
///
/// @param rounds how many times each workload runs on each peer
/// @param only the names of the workloads or stages to run; all if empty
/// @param peers the keys of the peers to measure
/// @param baseline the home directory of another Odradek build, which is added to the peers
/// @param settings broker settings for the peer `odradek` only
record Options(
        int rounds,
        Pace pace,
        Set<String> only,
        List<String> peers,
        Optional<Path> baseline,
        Map<String, String> settings) {
    static final String USAGE =
            """
            usage: odradek-benchmark.sh [--rounds N] [--quick] [--seconds N] [--only NAME,...] [--peers NAME,...]
                                        [--baseline DIR] [--set NAME=VALUE]... [--short-warm-up]
              --rounds         how many times to run each workload (default: 5)
              --quick          short, scaled-down run; checks the setup, but its figures mean little
              --seconds        measurement time of each workload; increase it to attach a profiler
              --only           workloads to run, such as bulk-1k,one-record,backlog (default: all);
                               "map" selects the loads that resemble production
              --peers          any of odradek, kafka, kafka-tuned (the default), and of kafka-wan and
                               odradek-unpipelined, which are meant for `--only delay`; without --only,
                               kafka-tuned runs a subset of the workloads
              --baseline       also measures the Odradek build in DIR, as the peer "baseline"
              --set            a broker setting for the peer "odradek" only; with `--baseline .`, the
                               result shows what the setting costs
              --short-warm-up  warms up the benchmark's own clients on one peer only, touches
                               3 GiB of memory before a workload instead of all free memory, and waits
                               less for a broker's JIT compiler
            """;
    private static final int ROUNDS = 5;
    private static final List<String> DEFAULT_PEERS =
            List.of(PeerFacts.KAFKA, PeerFacts.KAFKA_TUNED, PeerFacts.ODRADEK);
    private static final List<String> DELAY_PEERS =
            List.of(PeerFacts.KAFKA_WAN, PeerFacts.UNPIPELINED);

    /// @throws IllegalArgumentException if the arguments are invalid; the message is shown to the
    ///   user
    static Options parse(List<String> arguments) {
        int rounds = ROUNDS;
        boolean quick = false;
        int seconds = 0;
        Set<String> only = new HashSet<>();
        List<String> peers = DEFAULT_PEERS;
        Optional<Path> baseline = Optional.empty();
        Map<String, String> settings = new HashMap<>();
        boolean shortWarmUp = false;
        for (int i = 0; i < arguments.size(); i++) {
            switch (arguments.get(i)) {
                case "--quick" -> quick = true;
                case "--short-warm-up" -> shortWarmUp = true;
                case "--baseline" -> baseline = Optional.of(home(value(arguments, ++i)));
                case "--set" -> addSetting(value(arguments, ++i), settings);
                case "--rounds" -> rounds = number(arguments, ++i);
                case "--seconds" -> seconds = number(arguments, ++i);
                case "--only" -> only.addAll(list(value(arguments, ++i)));
                case "--peers" -> peers = list(value(arguments, ++i)).stream().distinct().toList();
                default -> throw new IllegalArgumentException("unknown option " + arguments.get(i));
            }
        }
        if (only.remove(ClusterPlan.NAME)) {
            ClusterPlan.stages().forEach(stage -> only.add(stage.name()));
        }
        for (String name : only) {
            if (!BenchmarkPlan.names().contains(name)) {
                throw new IllegalArgumentException(
                        "unknown workload %s; valid names are %s"
                                .formatted(name, String.join(", ", BenchmarkPlan.names())));
            }
        }
        for (String peer : peers) {
            if (!DEFAULT_PEERS.contains(peer) && !DELAY_PEERS.contains(peer)) {
                throw new IllegalArgumentException("unknown peer " + peer);
            }
        }
        if (baseline.isPresent()) {
            peers = Stream.concat(Stream.of(PeerFacts.BASELINE), peers.stream()).toList();
        }
        Pace pace = (quick ? Pace.quick() : Pace.full()).withShortWarmUp(shortWarmUp);
        return new Options(
                rounds,
                seconds == 0 ? pace : pace.withMeasured(Duration.ofSeconds(seconds)),
                only,
                peers,
                baseline,
                settings);
    }

    private static void addSetting(String value, Map<String, String> settings) {
        int equals = value.indexOf('=');
        if (equals < 1) {
            throw new IllegalArgumentException("--set requires NAME=VALUE, not " + value);
        }
        settings.put(value.substring(0, equals), value.substring(equals + 1));
    }

    private static Path home(String value) {
        Path home = Path.of(value).toAbsolutePath().normalize();
        if (!Files.isExecutable(home.resolve("bin/odradek-build.sh"))) {
            throw new IllegalArgumentException(
                    "not a checkout or installation of Odradek: " + value);
        }
        return home;
    }

    private static String value(List<String> arguments, int at) {
        if (at == arguments.size()) {
            throw new IllegalArgumentException(arguments.get(at - 1) + " requires a value");
        }
        return arguments.get(at);
    }

    private static int number(List<String> arguments, int at) {
        String value = value(arguments, at);
        if (!value.matches("[1-9][0-9]{0,4}")) {
            throw new IllegalArgumentException(
                    arguments.get(at - 1) + " must be a number from 1 to 99999, not " + value);
        }
        return Integer.parseInt(value);
    }

    private static List<String> list(String value) {
        return Arrays.asList(value.split(","));
    }
}
