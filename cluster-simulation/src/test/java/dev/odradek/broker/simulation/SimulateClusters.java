package dev.odradek.broker.simulation;

import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.sim.SeedSweep;
import dev.odradek.sim.SteppedThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;

/// Runs simulated clusters in a [SeedSweep]: `SimulateClusters FROM EXTENT [BROKERS]`. Exits with
/// status 1 if a seed fails. `--hash SEED` runs one seed and prints the hash of its trace.
///
/// `-Dpreset=NAME` selects a [Preset], and `-Dtrace=true` prints faults and logs.
final class SimulateClusters {
    private SimulateClusters() {}

    public static void main(String[] args) throws InterruptedException {
        Preset preset = Preset.named(System.getProperty("preset", "plain"));
        if (args[0].equals("--hash")) {
            System.out.println(ClusterRun.completed(preset, Long.parseLong(args[1])).traceHash());
            return;
        }
        int maxBrokers = args.length > 2 ? Integer.parseInt(args[2]) : ClusterRun.MAX_BROKERS;
        if (!Boolean.getBoolean("trace")) {
            LogManager.getLogManager().reset();
            Logger.getLogger("").setLevel(Level.OFF);
        }
        var sweep = new SeedSweep(Long.parseLong(args[0]), args[1]);
        var events = new EventCounts();
        var pairs = new PairCoverage();
        boolean passed =
                sweep.run(
                        seed -> {
                            var run = new ClusterRun(preset, seed, maxBrokers);
                            run.run();
                            events.add(run.events());
                            pairs.add(run.scenario().traits(), run.faults());
                        },
                        seed ->
                                preset.command(seed, maxBrokers)
                                        + "  # "
                                        + ClusterRun.scenarioOf(preset, seed, maxBrokers).traits());
        System.out.println("Reached: " + events);
        if (preset == Preset.ALL && !args[1].equals("1")) {
            pairs.missing().forEach(line -> System.out.println("Never together: " + line));
        }
        System.exit(passed ? 0 : 1);
    }

    /// Starts another JVM that prints the hash of one seed. Its heap differs from that of Maven's
    /// test JVMs. All its objects have the same identity hash code, because two JVMs that run the
    /// same code would otherwise often draw the same ones.
    static Process startHashing(Preset preset, long seed) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx2g",
                        "-XX:+UnlockExperimentalVMOptions",
                        "-XX:hashCode=2",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        SteppedThread.JVM_OPTION,
                        "-Dpreset=" + preset,
                        "-cp",
                        System.getProperty("java.class.path"),
                        SimulateClusters.class.getName(),
                        "--hash",
                        Long.toString(seed))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
